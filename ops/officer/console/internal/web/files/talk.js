// Ctrl+Enter sends the text of a composer. Enter alone stays a line break, so that no half-written
// text is signed.
document.addEventListener('keydown', (e) => {
  if (e.key === 'Enter' && (e.ctrlKey || e.metaKey) && e.target.matches('.composer textarea')) {
    e.preventDefault();
    e.target.form.requestSubmit();
  }
});

// A new message pushes the composer down. Keep it in sight while the officer writes.
let length = 0;
document.addEventListener('view', (e) => {
  const before = length;
  length = document.querySelectorAll('.thread > li').length;
  const form = document.activeElement.closest('.composer, .report');
  if (!form || !(e.detail.moved || length > before)) return;
  // A composer that sticks to the window's edge is in sight although the newest message is not.
  if (form.matches('.composer')) document.querySelector('#thread > .thread > li:last-child')?.scrollIntoView({ block: 'nearest' });
  form.scrollIntoView({ block: 'nearest' });
});

// Details with data-wide are folded when a narrow screen first shows them.
const folded = new WeakSet();
function foldOnNarrowScreen() {
  for (const details of document.querySelectorAll('details[data-wide]')) {
    if (!folded.has(details)) details.open = matchMedia('(min-width: 48rem)').matches;
    folded.add(details);
  }
}
document.addEventListener('view', foldOnNarrowScreen);
foldOnNarrowScreen();

// A phrase adds its English wording to the box, on a line of its own. While the box holds only
// phrases, their meaning stands below it.
document.addEventListener('click', ({ target }) => {
  const phrase = target.closest('[data-phrase]');
  if (!phrase) return;
  const { text } = phrase.form.elements;
  text.value = [text.value.trim(), phrase.dataset.phrase].filter(Boolean).join('\n');
  text.dispatchEvent(new Event('input', { bubbles: true }));
  phrase.closest('details').open = false;
  text.focus();
});
document.addEventListener('input', ({ target }) => {
  if (!target.matches('.composer textarea')) return;
  const phrases = [...target.form.querySelectorAll('[data-phrase]')];
  const lines = target.value.split('\n').map((line) => line.trim()).filter(Boolean);
  const meanings = lines.map((line) => phrases.find((p) => p.dataset.phrase === line)?.textContent);
  const shown = target.form.querySelector('.translation');
  shown.hidden = meanings.includes(undefined) || meanings.join() === lines.join();
  shown.lastElementChild.textContent = meanings.join('\n');
});
