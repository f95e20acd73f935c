// A form works without this script. It saves the answers on the officer's machine as they change,
// shows the questions and the preview that fit them, and counts words.
import { patch, view } from './console.js';

const typingPause = 500; // ms after the last key
const progressPause = 500; // ms between two questions about a long read
let timer, changes = 0, saving = Promise.resolve();
let corrects = false; // An answer about a pasted text is not yet part of that text.

function countWords(area) {
  const line = area.parentElement.querySelector('.count');
  if (!line) return;
  const words = area.value.split(/\s+/).filter(Boolean).length;
  line.textContent = line.dataset.counts.replace('{count}', words);
  line.classList.toggle('error', words > Number(line.dataset.most));
}

// showAnswers makes the controls show the console's answers, which include its new proposals. The
// text that the officer is typing stays.
function showAnswers(form) {
  for (const e of form.elements) {
    if (e.matches('[type=radio], [type=checkbox]')) e.checked = e.defaultChecked;
    else if (e.matches('[type=file]')) e.value = '';
    else if (e === document.activeElement) continue;
    else if (e.matches('select')) e.selectedIndex = Math.max(0, [...e.options].findIndex((o) => o.defaultSelected));
    else if (e.matches('textarea, input:not([type])') && e.value.trim() !== e.defaultValue) e.value = e.defaultValue;
  }
  form.querySelectorAll('textarea').forEach(countWords);
}

// showCorrection puts the console's text into the field that has the cursor, too. A correction such
// as a zone is a line of that text: without it, the next post would undo what the table shows.
function showCorrection(form) {
  const e = document.activeElement, shown = changes;
  if (e.form !== form) return;
  if (e.matches('textarea') && e.value.trim() !== e.defaultValue) {
    const { selectionStart, selectionEnd } = e;
    e.value = e.defaultValue;
    e.setSelectionRange(selectionStart, selectionEnd);
  }
  // The menu keeps its choice for the arrow keys, but must not send it again with a later text.
  const forget = () => { if (shown === changes) e.selectedIndex = 0; };
  if (e.id === 'rows-zone') e.addEventListener('blur', forget, { once: true });
}

// save sends the answers to the console, which stores them and returns the form that fits them.
async function save(form, change) {
  if (change !== changes || !form.isConnected) return;
  const data = new FormData(form);
  data.set('do', 'autosave');
  const body = form.enctype === 'multipart/form-data' ? data : new URLSearchParams(data);
  let waits = true;
  if (form.dataset.progress) showProgress(form, () => waits);
  const answer = await fetch(form.getAttribute('action'), { method: 'POST', body }).finally(() => { waits = false; });
  const fresh = new DOMParser().parseFromString(await answer.text(), 'text/html').getElementById('form');
  if (!fresh || change !== changes || !form.isConnected) return; // A later answer brings the newer form.
  // An answer can make a folded question required, or wrong. patch leaves folds as they are.
  for (const { id } of fresh.querySelectorAll('details[open][id]')) document.getElementById(id)?.setAttribute('open', '');
  patch(form, fresh);
  showAnswers(form);
  if (corrects) showCorrection(form);
  corrects = false;
}

document.addEventListener('input', ({ target }) => {
  const form = target.closest('#form');
  if (!form) return;
  const change = ++changes, typing = target.matches('textarea, input:not([type])');
  if (target.matches('textarea')) countWords(target);
  if (target.closest('#pasted')) corrects = true;
  clearTimeout(timer);
  // One request at a time, so that an older one cannot overwrite a newer. console.js reports a lost console.
  timer = setTimeout(() => { saving = saving.then(() => save(form, change)).catch(() => {}); }, typing ? typingPause : 100);
});

// A submitted form carries all answers itself.
document.addEventListener('submit', () => { changes++; });

// A picked log is sent at once, unless it is too large to be read.
document.addEventListener('change', ({ target }) => {
  if (target.id !== 'f-log' || !target.files.length) return;
  if (target.files[0].size <= Number(target.dataset.most)) target.form.requestSubmit();
  else document.getElementById('progress').textContent = target.dataset.tooLarge;
});

// showProgress says how far the console has read a log, for as long as the form waits for it.
async function showProgress(form, waits) {
  for (;;) {
    await new Promise((done) => { setTimeout(done, progressPause); });
    const text = waits() ? await fetch(form.dataset.progress).then((answer) => answer.text(), () => '') : '';
    const shows = waits() && form.isConnected;
    form.querySelector('#progress').textContent = shows ? text : '';
    if (!shows) return;
  }
}

document.addEventListener('submit', ({ target }) => {
  if (target.dataset.progress) showProgress(target, () => view.hasAttribute('aria-busy'));
});
