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
  if (!control || !(dataset.wants || dataset.rejects)) return control;
  const holder = dataset.in ? all(document, dataset.in)[0] : control;
  if (!holder) return undefined;
  const text = (holder.value ?? holder.textContent).trim();
  if (dataset.rejects) return text.includes(dataset.rejects) ? control : undefined;
  return text && text.includes(String(dataset.wants).trim()) ? undefined : control;
}

/**
 * Returns what the officer reads on a control: its label, or else its own words.
 * @param {Control} control
 */
function wordsOf(control) {
  return (control.labels?.[0] ?? control).innerText.replace(/\s+/g, ' ').trim();
}

/**
 * Gives an element a text. An equal text is left alone, or a screen reader would repeat it.
 * @param {Element | null} slot
 * @param {string} text
 */
function fill(slot, text) {
  if (slot && slot.textContent !== text) slot.textContent = text;
}

// locate notes whether the framed control is out of view: beyond an edge, or under a bar that
// sticks.
function locate() {
  const framed = view.querySelector('[data-next]');
  const box = framed?.getClientRects()[0];
  coach.dataset.place = '';
  if (!framed || !box) return;
  const middle = box.top + box.height / 2;
  const isInView = framed.contains(document.elementFromPoint(box.left + box.width / 2, middle));
  if (!isInView) coach.dataset.place = middle < (band.offsetHeight + innerHeight) / 2 ? 'above' : 'below';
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
    fill(hint.querySelector('.control'), wordsOf(control));
    const heading = control.closest('.field')?.querySelector('legend, .label');
    fill(hint.querySelector('.row-name'), heading?.textContent ?? '');
    framed = control.closest('a, label') ?? control;
  }
  for (const e of view.querySelectorAll('[data-next]')) e.toggleAttribute('data-next', e === framed);
  framed?.toggleAttribute('data-next', true);
  locate();
}

// showControl brings the framed control into view, and gives it the focus.
function showControl() {
  const [framed] = all(view, '[data-next]');
  framed?.scrollIntoView({ block: 'center' });
  (framed?.querySelector('input') ?? framed)?.focus({ preventScroll: true });
}

/**
 * Copies the log of a hint. If the browser refuses, it selects the log for the officer to copy.
 * @param {HTMLElement} hint
 */
async function copyLog(hint) {
  const [log] = all(hint, 'pre');
  try {
    await navigator.clipboard.writeText(log.textContent);
    hint.dataset.copied = 'true';
  } catch {
    getSelection()?.selectAllChildren(log);
    hint.dataset.copied = 'false';
  }
}

/**
 * Says whether the practice has ended.
 * @param {boolean} hasEnded
 */
function showEnd(hasEnded) {
  const sentence = document.getElementById('ended')?.textContent;
  if (!sentence) return;
  document.body.classList.toggle('practice-ended', hasEnded);
  if (!hasEnded) return;
  document.title = sentence;
  fill(document.getElementById('disconnected'), sentence); // console.js makes later titles from it.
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
    .catch(() => null);
  isRenewing = false;
  if (isOutdated) {
    renew();
    return;
  }

  if (text && text !== shown) {
    coach.replaceChildren(...new DOMParser().parseFromString(text, 'text/html').body.childNodes);
    shown = text;
  }
  // A window also stops while its computer sleeps. Only a desk that is gone has ended.
  showEnd(text === null && document.body.classList.contains('stopped'));
  point();
  coach.ariaBusy = text ? null : 'true';
  if (!text || document.getElementById('coach-waits')) retry = setTimeout(renew, retryPause);
}

document.addEventListener('view', (event) => {
  if (/** @type {CustomEvent<{moved: boolean}>} */ (event).detail.moved) coach.ariaBusy = 'true';
  renew();
});
document.addEventListener('stopped', renew);
document.addEventListener('scroll', locate, { capture: true, passive: true });
addEventListener('resize', locate);
view.addEventListener('input', point);
new MutationObserver(point).observe(view, { subtree: true, childList: true, attributes: true });

coach.addEventListener('click', ({ target }) => {
  if (!(target instanceof Element)) return;
  if (target.matches('.show-me, .control')) showControl();
  if (target.matches('.copy-log')) copyLog(/** @type {HTMLElement} */ (target.closest('.next-step')));
});
new ResizeObserver(() => document.documentElement.style.setProperty('--band', band.offsetHeight + 'px')).observe(band);
coach.ariaLive = 'polite';
renew();
