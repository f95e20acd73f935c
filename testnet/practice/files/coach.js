// This script shows the task above each page of the desk, and the hint that fits the page. The
// server lists the hints of the task; see the type hint in hints.go.
const band = /** @type {HTMLElement} */ (document.getElementById('practice'));
const coach = /** @type {HTMLElement} */ (document.getElementById('coach'));
const view = /** @type {HTMLElement} */ (document.getElementById('view'));
const retryPause = 2000; // ms

/** @typedef {HTMLElement & {value?: string, labels?: NodeListOf<HTMLElement>}} Control */

/**
 * Returns the elements below root that a selector matches.
 * @param {ParentNode} root
 * @param {string} selector
 */
function all(root, selector) {
  return /** @type {Control[]} */ ([...root.querySelectorAll(selector)]);
}

/**
 * Returns the control that a hint points at, if the page has it and the hint applies.
 * @param {HTMLElement} hint
 * @returns {Control | undefined}
 */
function controlOf({ dataset }) {
  const control = all(document, String(dataset.control)).find((e) => e.checkVisibility());
  if (!control || !dataset.wants) return control;
  const holder = dataset.in ? all(document, dataset.in)[0] : control;
  if (!holder) return undefined;
  const text = (holder.value ?? holder.textContent).trim();
  return text && text.includes(dataset.wants.trim()) ? undefined : control;
}

/**
 * Returns what the officer reads on a control: its label, or else its own words.
 * @param {Control} control
 */
function wordsOf(control) {
  return (control.labels?.[0] ?? control).innerText.replace(/\s+/g, ' ').trim();
}

// point shows the first hint that applies, and draws a frame around its control.
function point() {
  /** @type {Element | undefined} */
  let framed;
  for (const hint of all(coach, '[data-control]')) {
    /** @type {Control | undefined} */
    const control = framed ? undefined : controlOf(hint);
    hint.toggleAttribute('hidden', !control);
    if (!control) continue;
    const [slot] = all(hint, '.control');
    const words = wordsOf(control);
    if (slot.textContent !== words) slot.textContent = words;
    framed = control.closest('a, label') ?? control;
  }
  for (const e of view.querySelectorAll('[data-next]')) e.toggleAttribute('data-next', e === framed);
  framed?.toggleAttribute('data-next', true);
}

// renew fetches the task, one request at a time. An answer that is older than a change is dropped.
let isRenewing = false, isOutdated = false, shown = '', retry = 0;
async function renew() {
  isOutdated = isRenewing;
  if (isRenewing) return;
  isRenewing = true;
  clearTimeout(retry);
  const text = await fetch('/practice/panel?language=' + document.documentElement.lang)
    .then((answer) => (answer.ok ? answer.text() : ''))
    .catch(() => ''); // console.js shows a lost console.
  isRenewing = false;
  if (isOutdated) {
    renew();
    return;
  }

  if (text && text !== shown) {
    coach.replaceChildren(...new DOMParser().parseFromString(text, 'text/html').body.childNodes);
    shown = text;
  }
  point();
  coach.ariaBusy = text ? null : 'true';
  if (!text || document.getElementById('coach-waits')) retry = setTimeout(renew, retryPause);
}

document.addEventListener('view', (event) => {
  if (/** @type {CustomEvent<{moved: boolean}>} */ (event).detail.moved) coach.ariaBusy = 'true';
  renew();
});
view.addEventListener('input', point);
new MutationObserver(point).observe(view, { subtree: true, childList: true, attributes: true });

coach.addEventListener('click', ({ target }) => {
  const isRequest = target instanceof Element && target.matches('.show-me, .control');
  if (isRequest) view.querySelector('[data-next]')?.scrollIntoView({ block: 'center' });
});
new ResizeObserver(() => document.documentElement.style.setProperty('--band', band.offsetHeight + 'px')).observe(band);
coach.ariaLive = 'polite';
renew();
