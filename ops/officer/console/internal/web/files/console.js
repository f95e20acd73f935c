// The console works without script. This one keeps the view current and counts down. Links and forms
// stay in one document, because a browser allows sound only in a document that was touched.
//
// The script of a view listens on document, since elements come and go. The event "view" follows each
// change of the page; its detail.moved is true for a new place. The event "stopped" says that the
// window has lost the console, and "forget" that it must drop the texts it holds. "refused"
// says that a posted form stays on the screen. A script may import visit and patch.
//
//   data-renew  (with an id) is renewed even after the officer has typed elsewhere in <main>
//   data-keep   is never renewed
//   data-unsent keeps its text while the officer is on other pages (unsent.js)
//   data-copy   is a button that copies the attribute's value

export const view = document.getElementById('view');
const byId = (id) => document.getElementById(id);
let place = location.pathname + location.search;
let { title } = document;
let typed = false; // The officer has typed into <main>, or it shows a refused form.
let refused = false; // <main> shows a refused form, whose answers its address would not bring back.
let ahead = Number(view.dataset.now) - Date.now(); // the group's clock minus this machine's, in ms

// state holds what only this window knows.
export const state = { stopped: false, waiting: false };
const dismissed = new Set(); // ids of the notices that the officer has closed on this page
function setState(change) {
  const stops = change.stopped && !state.stopped;
  Object.assign(state, change);
  byId('stopped').hidden = !state.stopped;
  document.body.classList.toggle('stopped', state.stopped);
  document.title = state.stopped ? `(!) ${byId('disconnected').textContent} · Hotline` : title;
  if (stops) document.dispatchEvent(new Event('stopped'));
  byId('waiting').hidden = !state.waiting;
  for (const button of view.querySelectorAll('.toast .dismiss')) {
    button.hidden = false;
    button.parentElement.hidden = dismissed.has(button.parentElement.id);
  }
  const back = [...interrupted.keys()].findLast((other) => other !== place);
  byId('way-back').hidden = !back || view.dataset.path.startsWith('/sheet/'); // It could cover the signing.
  if (back) wayBack().setAttribute('href', back);
}

// interrupted holds the input of each form that the officer has left for an alarm, by its place. It
// is only in memory, because the browser's profile must hold no content.
const interrupted = new Map(), maxInterrupted = 8;
const wayBack = () => byId('way-back').querySelector('a');
const isBox = (e) => e.matches('[type=checkbox], [type=radio]');
const nameOf = (e) => [e.form?.getAttribute('action'), e.name, isBox(e) ? e.value : ''].join(' ');
const inputOf = (e) => (isBox(e) ? e.checked : e.value);
// A box without a name, such as "Select all", is left out: it would also tick what has come since.
const controls = () => [...byId('main').querySelectorAll(':is(input, textarea, select)[name]')]
  .filter((e) => !e.matches('[type=hidden], [type=file], [type=password], [data-unsent]'));

function isChanged(e) {
  if (e.matches('select')) return e.selectedIndex !== Math.max(0, [...e.options].findIndex((o) => o.defaultSelected));
  return inputOf(e) !== (isBox(e) ? e.defaultChecked : e.defaultValue);
}

// keepWayBack remembers a begun form that an alarm is about to replace.
export function keepWayBack() {
  if (!typed && !byId('form')) return;
  interrupted.delete(place);
  interrupted.set(place, new Map(controls().filter((e) => refused || isChanged(e)).map((e) => [nameOf(e), inputOf(e)])));
  if (interrupted.size > maxInterrupted) interrupted.delete(interrupted.keys().next().value);
}

// resumeForm gives an interrupted form its input again, as if the officer had entered it.
function resumeForm() {
  const input = interrupted.get(place);
  interrupted.delete(place);
  const changed = controls().filter((e) => input?.has(nameOf(e)) && input.get(nameOf(e)) !== inputOf(e));
  for (const e of changed) e[isBox(e) ? 'checked' : 'value'] = input.get(nameOf(e));
  for (const e of changed) {
    for (const type of ['input', 'change']) e.dispatchEvent(new Event(type, { bubbles: true }));
  }
}

const keyOf = (node) => node.getAttribute?.('id') ?? '';
const alike = (a, b) => a.nodeName === b.nodeName && keyOf(a) === keyOf(b);

// patch makes old equal to fresh, and keeps every node that it can. So focus, selection, typed text
// and open details survive, and a click that has begun still finds its button.
export function patch(old, fresh) {
  if (old.nodeType !== Node.ELEMENT_NODE) {
    if (old.nodeValue !== fresh.nodeValue) old.nodeValue = fresh.nodeValue;
    return;
  }
  if (old.hasAttribute('data-keep')) return;
  const ours = (name) => name === 'open' && old.nodeName === 'DETAILS';
  for (const { name } of [...old.attributes]) if (!fresh.hasAttribute(name) && !ours(name)) old.removeAttribute(name);
  for (const { name, value } of fresh.attributes) {
    if (old.getAttribute(name) !== value && !ours(name)) old.setAttribute(name, value);
  }
  const wanted = [...fresh.childNodes], keys = new Set(wanted.map(keyOf));
  for (const child of [...old.children]) if (keyOf(child) && !keys.has(keyOf(child))) child.remove();
  let next = old.firstChild;
  for (const child of wanted) {
    // Looking ahead for a text would drop the elements before it, and the focus with them.
    let match = next;
    while (match && !alike(match, child)) {
      const skip = keyOf(child) || (child.nodeType === Node.ELEMENT_NODE && match.nodeType !== Node.ELEMENT_NODE);
      match = skip ? match.nextSibling : null;
    }
    if (!match) {
      old.insertBefore(child, next);
      continue;
    }
    while (next !== match) next = removeNode(next);
    next = match.nextSibling;
    patch(match, child);
  }
  while (next) next = removeNode(next);
}

// removeNode removes a node and returns the one after it.
function removeNode(node) {
  const after = node.nextSibling;
  node.remove();
  return after;
}

// leaving reports whether a visit is under way. The old page then stays as it is, apart from its
// alarms: fetched again after a signature, it would say that the officer has signed already.
const leaving = () => view.hasAttribute('aria-busy');

// rememberInput returns a function that gives each field and fold with an id what it has now. patch
// keeps that by itself, but not for a row that has moved, as from "Waiting" to "Our turn".
function rememberInput() {
  const elements = [...view.querySelectorAll(':is(input:not([type=hidden], [type=file]), textarea, details)[id]')];
  return () => {
    for (const old of elements) {
      const moved = old.isConnected ? null : byId(old.id);
      if (moved?.nodeName !== old.nodeName) continue;
      if (old.matches('details')) moved.open = old.open;
      else if (old.checked !== old.defaultChecked) moved.checked = old.checked;
      else if (old.value !== old.defaultValue) moved.value = old.value;
    }
  };
}

// renewView patches the page, but leaves alone a form that the officer is filling in.
function renewView(fresh) {
  const held = document.activeElement, restoreInput = rememberInput();
  for (const part of [...fresh.children]) {
    const parts = part.id === 'main' && (typed || leaving()) ? part.querySelectorAll('[data-renew][id]') : [part];
    for (const p of parts) if (byId(p.id)) patch(byId(p.id), p);
  }
  restoreInput();
  // An alarm that comes after the focused one must not inherit a key that was meant for that one.
  if (!held.isConnected) (held.id === 'act' ? byId('main') : byId(held.id))?.focus({ preventScroll: true });
}

// show displays a fetched page. It returns false if the text is no page of the console.
function show(text, moved) {
  const next = new DOMParser().parseFromString(text, 'text/html'), fresh = next.getElementById('view');
  if (!fresh) return false;
  // The console may no longer show what it had read, so not even a begun form stays on the screen.
  const forgets = view.dataset.forgotten !== fresh.dataset.forgotten;
  if (forgets) {
    typed = false;
    interrupted.clear();
    document.dispatchEvent(new Event('forget'));
  }
  Object.assign(view.dataset, fresh.dataset);
  if (moved || forgets || !leaving()) ({ title } = next);
  patch(byId('stopped'), next.getElementById('stopped'));
  if (byId('practice')) patch(byId('practice'), next.getElementById('practice'));
  document.documentElement.lang = next.documentElement.lang;
  document.documentElement.dir = next.documentElement.dir;
  ahead = Number(view.dataset.now) - Date.now();
  if (moved || forgets) {
    dismissed.clear();
    view.replaceChildren(...fresh.childNodes);
  } else renewView(fresh);
  setState({});
  countDown();
  return true;
}

function announce(moved) {
  const search = byId('search'), searches = search.value !== search.defaultValue;
  document.dispatchEvent(new CustomEvent('view', { detail: { moved, typed: typed || searches } }));
}

let changes = 0; // counts the changes that this window has heard of
let visits = 0; // counts visits, so that a slow answer does not replace a later one

const isText = (e) => e.matches('textarea, input:is(:not([type]), [type=text], [type=search])');

// refuseInPlace shows in a form why it was refused, if the answer would take typed words off the
// screen: an error page, or a line that is no page, as from a restarted console.
function refuseInPlace(form, text) {
  if (!form?.isConnected || ![...form.elements].some((e) => isText(e) && e.value.trim())) return false;
  const page = new DOMParser().parseFromString(text, 'text/html');
  const fresh = page.getElementById('view'), refusal = page.getElementById('refusal');
  if (fresh && (!refusal || fresh.dataset.forgotten !== view.dataset.forgotten)) return false;

  const notice = refusal?.content.firstElementChild ??
    Object.assign(document.createElement('div'), { className: 'trouble', role: 'alert', textContent: text });
  byId('form-refusal')?.remove();
  for (const e of form.elements) e.removeAttribute('aria-invalid');
  notice.id = 'form-refusal';
  const field = [...form.elements].find((e) => isText(e) && e.name === refusal?.dataset.field);
  if (field) field.after(notice);
  else (form.querySelector(':scope > .stack') ?? form).prepend(notice);
  field?.setAttribute('aria-invalid', 'true');
  field?.focus({ preventScroll: true });
  notice.scrollIntoView({ block: 'center' });
  typed = true;
  document.dispatchEvent(new Event('refused'));
  return true;
}

// visit goes to a place of the console, or sends a form there.
export async function visit(url, options, form) {
  const known = changes, number = ++visits;
  const slow = setTimeout(() => { if (number === visits) setState({ waiting: true }); }, 1000);
  view.setAttribute('aria-busy', 'true');
  try {
    const answer = await fetch(url, options), text = await answer.text();
    if (number !== visits) return;
    if (!answer.ok && !answer.redirected && refuseInPlace(form, text)) return;
    if (!show(text, true)) { location.assign(url); return; }
    const to = new URL(answer.url), next = to.pathname + to.search, { hash } = new URL(url, location);
    if (next !== place) history.pushState(null, '', next + hash);
    place = next;
    refused = Boolean(options) && !answer.redirected;
    typed = refused;
    resumeForm();
    scrollTo(0, 0);
    const first = view.querySelector('[autofocus]');
    (first || byId('main')).focus({ preventScroll: !first });
    // A browser centres what gets the focus, which hides the heading of a very tall form.
    const belowTopBar = parseFloat(getComputedStyle(document.documentElement).scrollPaddingTop);
    if (first?.getBoundingClientRect().top < belowTopBar) first.scrollIntoView();
    byId(hash.slice(1))?.scrollIntoView();
    announce(true);
    if (changes !== known) renew(); // The answer may be older than the change.
  } catch {
    setState({ stopped: true });
  } finally {
    clearTimeout(slow);
    if (number === visits) {
      setState({ waiting: false });
      view.removeAttribute('aria-busy');
    }
  }
}

// renew fetches the current page again, one request at a time.
let renewing = false, again = false;
async function renew() {
  changes++;
  if (renewing) { again = true; return; }
  renewing = true;
  const asked = place, number = visits;
  try {
    const text = await (await fetch(asked)).text();
    if (asked !== place || number !== visits) again = true;
    else if (show(text, false)) {
      setState({ stopped: false }); // Another answer may be the refusal of a restarted console.
      announce(false);
    }
  } catch {
    setState({ stopped: true });
  }
  renewing = false;
  if (again) { again = false; renew(); }
}

document.addEventListener('click', (e) => {
  if (e.target.matches('.toast .dismiss')) {
    dismissed.add(e.target.parentElement.id);
    if (e.target.closest('#way-back')) interrupted.delete(wayBack().getAttribute('href'));
    setState({});
  }
  const copy = e.target.closest('[data-copy]');
  if (copy) navigator.clipboard.writeText(copy.dataset.copy).then(() => copy.classList.add('copied'));
  const link = e.target.closest('a[href^="/"]:not([download], [target])');
  if (!link || e.defaultPrevented || e.ctrlKey || e.metaKey || e.shiftKey || e.button) return;
  e.preventDefault();
  // The form in the history still has its words, unless the link itself names them.
  if (link.id === 'back' && history.length > 1 && !link.search.startsWith('?kept=')) history.back();
  else visit(link.getAttribute('href'));
});

// Escape closes the details around the focus, or leaves a review unsigned. A slash goes to the search.
document.addEventListener('keydown', (e) => {
  if (e.key === '/' && !e.target.matches('input, textarea, select')) {
    e.preventDefault();
    byId('search').focus();
  }
  if (e.key !== 'Escape') return;
  const open = document.activeElement.closest('details[open]');
  if (open) {
    open.open = false;
    open.querySelector('summary').focus();
  } else byId('back')?.click();
});

document.addEventListener('submit', (e) => {
  if (e.defaultPrevented) return;
  e.preventDefault();
  const setting = (name) => e.submitter?.getAttribute('form' + name) ?? e.target.getAttribute(name);
  const data = new FormData(e.target, e.submitter), action = setting('action') ?? location.pathname;
  if (setting('method') !== 'post') visit(action + '?' + new URLSearchParams(data));
  else {
    const body = setting('enctype') === 'multipart/form-data' ? data : new URLSearchParams(data);
    visit(action, { method: 'POST', body }, byId('main').contains(e.target) ? e.target : null);
  }
});
document.addEventListener('input', (e) => { if (byId('main').contains(e.target)) typed = true; });
addEventListener('popstate', () => {
  if (place === location.pathname + location.search) return; // Only the fragment has changed.
  place = location.pathname + location.search; // Otherwise visit would add it to the history again.
  visit(place);
});

// One window of the browser holds the stream of changes and tells the others.
const others = new BroadcastChannel('hotline');
let heard = Date.now();
function hear(type) {
  if (type === 'lost') { setState({ stopped: true }); return; }
  heard = Date.now();
  document.dispatchEvent(new Event('heard'));
  if (type === 'change') renew();
  else setState({ stopped: false });
}
others.onmessage = (e) => hear(e.data);
navigator.locks.request('stream', () => new Promise(() => {
  const stream = new EventSource('/events');
  let losing;
  const tell = (type) => {
    clearTimeout(losing);
    others.postMessage(type);
    hear(type);
  };
  for (const type of ['change', 'beat']) stream.addEventListener(type, () => tell(type));
  // The stream also breaks when this window closes. The delay keeps that from alarming the others.
  stream.onerror = () => { losing = setTimeout(tell, 1000, 'lost'); };
}));

// countDown runs the deadlines that are less than an hour away. The others change with the page.
function countDown() {
  for (const e of document.querySelectorAll('.left[data-until]')) {
    const left = Number(e.dataset.until) - Date.now() - ahead, s = Math.floor(Math.abs(left) / 1000);
    if (s >= 3600) continue;
    const minutes = s < 60 ? '' : e.dataset.minute.replace('{n}', Math.floor(s / 60)) + ' ';
    const span = minutes + e.dataset.second.replace('{n}', s % 60);
    e.classList.toggle('late', left < 0);
    e.textContent = (left < 0 ? e.dataset.late : e.dataset.in).replace('{span}', span);
  }
}
setInterval(() => {
  countDown();
  if (Date.now() - heard > 25000) setState({ stopped: true }); // The stream beats every 10 s.
}, 1000);
setState({});
countDown();
