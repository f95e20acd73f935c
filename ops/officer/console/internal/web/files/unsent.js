// A textarea with data-unsent gets its text back when the officer returns to its page, or reloads it.
// The console keeps a copy in its memory (internal/unsent/typed.go).
import { view } from './console.js';

const texts = new Map();
const boxOf = (area) => `${view.dataset.path} ${area.form.getAttribute('action')} ${area.name}`;
let submitted = []; // the boxes whose texts are on their way to a signature
let posting = false; // The next page answers a form.

// One request at a time, so that an older text cannot overwrite a newer.
const changed = new Set();
let storing = false;
const post = (box) => fetch('/typed', {
  method: 'POST', keepalive: true, body: new URLSearchParams({ box, text: texts.get(box) ?? '' }),
}).catch(() => {}); // console.js shows a lost console.
async function store(box) {
  changed.add(box);
  if (storing) return;
  storing = true;
  for (const next of changed) {
    changed.delete(next);
    await post(next);
  }
  storing = false;
}
addEventListener('pagehide', () => changed.forEach(post));

function restore() {
  for (const area of view.querySelectorAll('[data-unsent]')) {
    if (!texts.has(boxOf(area))) continue;
    area.value = texts.get(boxOf(area));
    area.dispatchEvent(new Event('input', { bubbles: true })); // console.js now protects the form.
  }
  markOutdated();
}

// An edited text does not follow the news. Its form has a notice with the id of the newest proposal.
function markOutdated() {
  for (const notice of view.querySelectorAll('[data-proposal]')) {
    const { proposal, direction, text } = notice.closest('form').elements;
    notice.hidden = notice.dataset.proposal === proposal.value;
    text.dir = direction.value; // The officer may have changed the desk's language since.
  }
}

// A link with data-afresh drops what is kept of its form, before console.js follows it.
document.addEventListener('click', ({ target }) => {
  const areas = target.closest('[data-afresh]')?.closest('form').querySelectorAll('[data-unsent]') ?? [];
  for (const box of [...areas].map(boxOf)) if (texts.delete(box)) store(box);
}, true);

fetch('/typed').then((answer) => answer.json()).then((list) => {
  for (const { box, text } of list) if (!texts.has(box)) texts.set(box, text);
  restore();
}).catch(() => {});

document.addEventListener('input', ({ target }) => {
  if (!target.matches('[data-unsent]') || texts.get(boxOf(target)) === target.value) return;
  // A form is kept whole, so that an older text never returns under a newer, wider label.
  for (const area of target.form.querySelectorAll('[data-unsent]')) {
    if ((texts.get(boxOf(area)) ?? '') === area.value && area !== target) continue;
    texts.set(boxOf(area), area.value);
    store(boxOf(area));
  }
});

document.addEventListener('forget', () => texts.clear());

function dropSubmitted() {
  for (const box of posting ? submitted : []) if (texts.delete(box)) store(box);
  submitted = [];
}

// A form that was refused is no longer on its way.
document.addEventListener('refused', () => { posting = false; });

document.addEventListener('submit', ({ target }) => {
  // The answer to a message that is still on its way will not be shown, but the message is sent.
  if (!target.querySelector('[data-unsent]') && posting && !view.dataset.path.startsWith('/sheet/')) dropSubmitted();
  const areas = [...target.querySelectorAll('[data-unsent]')];
  if (areas.length) submitted = areas.map(boxOf);
  posting = areas.length > 0 || target.matches('.signing');
});

document.addEventListener('view', ({ detail }) => {
  markOutdated();
  if (!detail.moved) return;
  if (!view.dataset.path.startsWith('/sheet/')) dropSubmitted(); // From a review, the officer may still go back.
  posting = false;
  restore();
});
