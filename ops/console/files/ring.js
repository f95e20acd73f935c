// This script wakes the officer: it rings, and brings a new alarm to the screen.
import { view, state, visit } from './console.js';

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

function startAudio() {
  audio ??= new AudioContext();
  audio.onstatechange = showSound;
  return audio.resume();
}

// A touch of the console keeps this window quiet for a minute, unless something new arrives.
let quietUntil = 0, rang = 0;
function ring() {
  const now = Date.now(), tune = tunes[state.stopped && view.dataset.ring !== 'flash' ? 'slow' : view.dataset.ring];
  if (!tune || !audible() || now < quietUntil || now - rang < tune.pause) return;
  rang = now;
  play(tune);
}
setInterval(ring, 1000);
for (const type of ['pointerdown', 'keydown']) document.addEventListener(type, () => { quietUntil = Date.now() + 60000; });

// A browser allows sound only after a touch, so any touch turns it on. The button also plays the alarm.
document.addEventListener('keyup', (e) => { if (e.key === 'Enter') startAudio(); });
document.addEventListener('click', async (e) => {
  const test = e.target.closest('#arm, .arm');
  await startAudio();
  sessionStorage.setItem('sound', 'on');
  if (test) play(tunes.flash);
});

let alarm = view.dataset.alarm;
document.addEventListener('view', ({ detail }) => {
  showSound();
  const fresh = view.dataset.alarm && view.dataset.alarm !== alarm;
  alarm = view.dataset.alarm;
  if (!fresh || detail.moved) return;
  quietUntil = rang = 0;
  ring();
  const busy = detail.typed || view.dataset.path.startsWith('/sheet/');
  if (!busy && view.dataset.ring !== 'chime' && view.dataset.path !== '/') visit('/');
});
if (sessionStorage.getItem('sound')) startAudio();
showSound();
