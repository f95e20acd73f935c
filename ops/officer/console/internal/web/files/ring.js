// This script wakes the officer: it rings, notifies the desktop, and brings a new alarm to the screen.
import { view, state, visit, keepWayBack } from './console.js';

const byId = (id) => document.getElementById(id);

// Each way to ring has its own tune, volume and pause in ms, so that the ear tells them apart.
const tunes = {
  flash: { pitches: [880, 660, 880, 660], wave: 'triangle', volume: 0.9, pause: 2500 },
  slow: { pitches: [660, 880, 660], wave: 'triangle', volume: 0.7, pause: 60000 },
  chime: { pitches: [523, 659], wave: 'sine', volume: 0.3, pause: 600000 },
};

let audio;
function play({ pitches, wave, volume }) {
  pitches.forEach((pitch, i) => {
    const tone = audio.createOscillator(), loud = audio.createGain(), at = audio.currentTime + i * 0.25;
    tone.frequency.value = pitch;
    tone.type = wave;
    loud.gain.setValueAtTime(0, at);
    loud.gain.linearRampToValueAtTime(volume, at + 0.02);
    loud.gain.linearRampToValueAtTime(0, at + 0.24);
    tone.connect(loud).connect(audio.destination);
    tone.start(at);
    tone.stop(at + 0.25);
  });
}

const audible = () => audio?.state === 'running';
function showSound() {
  byId('sound').hidden = audible();
  byId('sound-on').hidden = !audible();
  byId('arm').hidden = false;
}

// report tells the console that this window can ring. Without reports, the terminal rings instead.
let reported = 0;
function report() {
  if (!audible() || Date.now() - reported < 5000) return;
  reported = Date.now();
  fetch('/listening', { method: 'POST' }).catch(() => {}); // console.js shows a lost console.
}
document.addEventListener('heard', report);

// notify shows a notification of the desktop while the officer is looking elsewhere.
let notice;
function notify() {
  notice?.close();
  const body = state.stopped ? byId('stopped').firstElementChild.textContent : view.dataset.reason;
  if (!body || globalThis.Notification?.permission !== 'granted' || document.hasFocus()) return;
  const title = byId('practice')?.dataset.mark ?? 'Hotline';
  notice = new Notification(title, { body, tag: 'hotline', requireInteraction: state.stopped || view.dataset.ring !== 'chime' });
  notice.onclick = () => { focus(); notice.close(); };
}

function startAudio() {
  audio ??= new AudioContext();
  audio.onstatechange = () => { showSound(); report(); };
  return audio.resume();
}

// A touch of the console keeps this window quiet for a minute, but never silences an alarm that has
// not sounded yet. That one waits only for the end of a tune that is playing.
let quietUntil = 0, rang = 0, unheard = false;
function ring() {
  const now = Date.now(), tune = tunes[state.stopped && view.dataset.ring !== 'flash' ? 'slow' : view.dataset.ring];
  if (!tune) unheard = false;
  if (!tune || !audible() || Math.abs(now - rang) < (unheard ? 1000 : tune.pause) || (now < quietUntil && !unheard)) return;
  rang = now;
  unheard = false;
  play(tune);
}
setInterval(ring, 1000);

function ringForNews() {
  quietUntil = 0;
  unheard = true;
  ring();
}
document.addEventListener('stopped', () => {
  ringForNews();
  notify();
});
for (const type of ['pointerdown', 'keydown']) document.addEventListener(type, () => { quietUntil = Date.now() + 60000; });

// A browser allows sound only after a touch, so any touch turns it on. The button also plays the alarm.
document.addEventListener('keyup', (e) => { if (e.key === 'Enter') startAudio(); });
document.addEventListener('click', async (e) => {
  const test = e.target.closest('#arm, .arm');
  if (e.isTrusted && globalThis.Notification?.permission === 'default' && (test || !audio)) Notification.requestPermission();
  await startAudio();
  sessionStorage.setItem('sound', 'on');
  if (test) play(tunes.flash);
});

// A view that has the alarm itself shows no bar for it, and the officer may have scrolled away. A
// conversation can get the message some renewals later, and its element has the short id.
let unseen = '';
function reveal() {
  const message = [...view.querySelectorAll('[id^="m-"]')].find((e) => unseen.startsWith(e.id.slice(2)));
  if (unseen && byId('now')) scrollTo(0, 0);
  else if (message) message.scrollIntoView({ block: 'nearest' });
  else return;
  unseen = '';
}

// speak tells a screen reader of new alarms, wherever the focus is. The live region lies outside
// the view, so it lasts when the alarm opens Now. Each alarm has an element, since two may read
// alike.
function speak(news) {
  const region = byId('spoken'), sentenceOf = (cause) => byId('spoken-' + cause)?.dataset.sentence;
  const fresh = news.filter(sentenceOf).map((cause) => {
    const line = document.createElement('p');
    line.dataset.cause = cause;
    line.textContent = sentenceOf(cause);
    return line;
  });
  if (fresh.length) region.replaceChildren(...fresh);
  else if (![...region.children].some((line) => sentenceOf(line.dataset.cause))) region.replaceChildren();
}

// data-causes names all that rings, so a cause is news whichever request brings it, and at any rank.
const causes = () => view.dataset.causes.split(' ').filter(Boolean);
let { alarm, reason } = view.dataset, known = causes();
document.addEventListener('view', ({ detail }) => {
  showSound();
  if (detail.moved) unseen = '';
  queueMicrotask(reveal); // after talk.js, which scrolls to the composer
  const news = causes().filter((cause) => !known.includes(cause));
  if (news.length || view.dataset.alarm !== alarm || view.dataset.reason !== reason) notify();
  ({ alarm, reason } = view.dataset);
  known = causes();
  speak(news);
  if (!news.length) return;
  ringForNews();
  const { path, pull } = view.dataset, busy = detail.moved || detail.typed || path.startsWith('/sheet/') || view.ariaBusy;
  if (!pull || !news.includes(alarm)) return;
  if (!busy) {
    keepWayBack();
    visit('/');
  } else if (detail.typed) unseen = alarm;
});
document.addEventListener('click', ({ target }) => { if (target.closest('.toast.waits a')) keepWayBack(); }, true);
unheard = known.length > 0; // The document itself may bring an alarm.
if (sessionStorage.getItem('sound')) startAudio();
showSound();
