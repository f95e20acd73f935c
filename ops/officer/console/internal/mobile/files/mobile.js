// The console renders every screen. This script uses the passkey, and holds the token and the
// screen of a visit in memory, so that nothing stays on the telephone.

const RENEW_EVERY = 3000; // ms
const PATIENCE = 40000; // ms; longer than the console waits for its group
const PASSKEY_PATIENCE = 300000; // ms; passkeyTimeout in access.go
const DOUBLE_TAP = 2000; // ms; a second tap within this time does not end the passkey's call

const byId = (id) => document.getElementById(id);
const [door, screen, trouble] = ['door', 'screen', 'trouble'].map(byId);

let code = ''; // pairs this telephone
let visit = null; // { token, passkey, until }
let shown = ''; // the screen without its times
let taps = 0; // A renewal that was asked for before a tap is out of date.
let busy = null; // the promise of the tap that is under way
let asking = null; // { since, limit } of the passkey's call that is under way
let renewing = false;

const bytes = (text) => Uint8Array.from(atob(text.replaceAll('-', '+').replaceAll('_', '/')), (c) => c.charCodeAt(0));
const text = (buffer) => btoa(String.fromCharCode(...new Uint8Array(buffer))).replaceAll('+', '-').replaceAll('/', '_').replaceAll('=', '');
const descriptor = (id) => ({ type: 'public-key', id: bytes(id) });

class Refusal extends Error {}
class NoAnswer extends Error {} // The next answer takes its message away.

// within runs a call that takes a signal, and fails after a time even if the call ignores that.
// Safari has AbortSignal.timeout only from version 16.
function within(ms, limit, call) {
  const timer = setTimeout(() => limit.abort(), ms);
  const ended = new Promise((_, fail) => limit.signal.addEventListener('abort', fail));
  return Promise.race([call(limit.signal), ended]).finally(() => clearTimeout(timer));
}

async function post(path, body) {
  const [answer, content] = await within(PATIENCE, new AbortController(), async (signal) => {
    const answer = await fetch(`${path}?language=${document.documentElement.lang}`, {
      method: 'POST',
      headers: { 'Content-Type': 'application/json', Authorization: `Bearer ${visit?.token ?? ''}` },
      body: JSON.stringify(body),
      signal,
    });
    return [answer, await answer.text()];
  }).catch(() => {
    throw new NoAnswer(trouble.dataset.offline);
  });
  if (answer.status === 429) throw new NoAnswer(trouble.dataset.busy);
  if (answer.headers.get('Content-Type') !== 'application/json') throw new NoAnswer(trouble.dataset.offline);
  const reply = JSON.parse(content);
  if (answer.status === 401) close();
  if (!answer.ok) throw new Refusal(reply.refusal);
  return reply;
}

// cureFor returns what to do about an error of the passkey's call. Chrome gives a certificate that
// it distrusts the same name as a cancelled question.
function cureFor(e) {
  if (e.name === 'InvalidStateError') return trouble.dataset.known;
  if (e.name === 'SecurityError' || /certificate/i.test(e.message)) return trouble.dataset.distrusted;
  if (e.name === 'NotAllowedError' || e.name === 'AbortError') return trouble.dataset.cancelled;
  return trouble.dataset.provider;
}

// ask has the passkey answer, and returns that in WebAuthn's JSON form.
async function ask(verb, publicKey, fields) {
  if (!window.PublicKeyCredential) throw new Refusal(trouble.dataset.unsupported);
  const limit = new AbortController();
  publicKey.timeout = PASSKEY_PATIENCE;
  asking = { since: Date.now(), limit };
  const made = await within(PASSKEY_PATIENCE, limit, (signal) => navigator.credentials[verb]({ publicKey, signal }))
    .catch((e) => {
      throw new Refusal(limit.signal.aborted ? trouble.dataset.stuck : cureFor(e));
    })
    .finally(() => { asking = null; });
  const response = Object.fromEntries(['clientDataJSON', ...fields].map((name) => [name, text(made.response[name])]));
  return { id: made.id, rawId: made.id, type: made.type, response };
}

async function prove(path, challenge) {
  const answer = await ask('get', {
    challenge: bytes(challenge),
    userVerification: 'required',
    allowCredentials: visit ? [descriptor(visit.passkey)] : [],
  }, ['authenticatorData', 'signature']);
  return post(path, { challenge, answer });
}

async function pair() {
  const { challenge, create } = await post('/pairing', { code }).catch((e) => {
    if (e instanceof Refusal) setCode('');
    throw e;
  });
  const answer = await ask('create', {
    challenge: bytes(challenge),
    rp: { name: 'Hotline' },
    user: { id: bytes(create.user), name: create.name, displayName: create.name },
    pubKeyCredParams: create.algorithms,
    excludeCredentials: create.paired.map(descriptor),
    authenticatorSelection: { residentKey: 'required', requireResidentKey: true, userVerification: 'required' },
  }, ['attestationObject']);
  return post('/pair', { code, answer }).finally(() => setCode(''));
}

function setCode(value) {
  code = value;
  for (const id of ['pair', 'pair-means']) byId(id).hidden = !code;
  for (const id of ['open', 'open-means']) byId(id).hidden = !!code;
}

// takeCode moves the code out of the address, which the history and the home screen would keep.
function takeCode() {
  if (!location.hash) return;
  close();
  setCode(location.hash.slice(1));
  history.replaceState(null, '', location.pathname + location.search);
}

// show displays a screen. If only its times differ, nothing moves under the officer's thumb.
function show(reply) {
  if (reply.token) visit = { token: reply.token, passkey: reply.passkey };
  if (!visit) return;
  visit.until = Date.now() + reply.lasts;
  const next = document.createElement('template');
  next.innerHTML = reply.html;
  const times = [...next.content.querySelectorAll('.left')].map((e) => {
    const time = [...e.childNodes];
    e.replaceChildren();
    return time;
  });
  if (next.innerHTML !== shown) {
    shown = next.innerHTML;
    screen.replaceChildren(next.content);
    door.hidden = true;
    screen.focus();
    scrollTo(0, 0);
  }
  screen.querySelectorAll('.left').forEach((e, n) => e.replaceChildren(...times[n]));
}

function close() {
  visit = null;
  shown = '';
  screen.replaceChildren();
  door.hidden = false;
}

function report(message) {
  trouble.textContent = message;
  trouble.hidden = !message;
}

// Any other error is this script's, in a browser that lacks something.
const explain = (e) => report(e instanceof Refusal || e instanceof NoAnswer ? e.message : trouble.dataset.unsupported);

async function renew() {
  if (visit && Date.now() > visit.until) {
    close();
    report(trouble.dataset.closed);
  }
  if (!visit || busy || renewing || document.hidden) return;
  const before = taps;
  renewing = true;
  try {
    const reply = await post('/view', {});
    if (before !== taps) return;
    show(reply);
    if ([trouble.dataset.offline, trouble.dataset.busy].includes(trouble.textContent)) report('');
  } catch (e) {
    if (before === taps) explain(e);
  } finally {
    renewing = false;
  }
}

async function press({ id, dataset }) {
  if (id === 'pair') return pair();
  if (id === 'open') return prove('/open', (await post('/challenge', {})).challenge);
  if (dataset.challenge) return prove('/act', dataset.challenge);
  return post('/view', { screen: dataset.screen });
}

document.addEventListener('click', async (e) => {
  const link = e.target.closest('footer a');
  if (link && code) link.hash = code;
  const button = e.target.closest('button');
  if (!button) return;
  if (asking && Date.now() - asking.since > DOUBLE_TAP) {
    // The page can be tapped, so the telephone no longer shows its question.
    asking.limit.abort();
    await busy;
  }
  if (busy) return;
  taps++;
  document.body.ariaBusy = 'true';
  report('');
  busy = press(button).then(show).catch(explain).then(() => {
    busy = null;
    document.body.ariaBusy = null;
  });
});
document.addEventListener('visibilitychange', renew);
addEventListener('hashchange', takeCode);
addEventListener('pagehide', close);
setInterval(renew, RENEW_EVERY);
takeCode();
document.body.dataset.ready = '';
