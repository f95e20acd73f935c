// Enter on the review of an acknowledgement signs it, but only while all its text is on the screen.
// The key that opened the review must not sign it by being held down.
document.addEventListener('view', ({ detail }) => {
  const subject = document.getElementById('subject');
  if (!detail.moved || !subject || document.getElementById('passphrase')) return;
  const words = [...subject.querySelectorAll('blockquote, .quoted')].at(-1) ?? subject.firstElementChild;
  if (words.getBoundingClientRect().bottom <= innerHeight) document.getElementById('act').focus({ preventScroll: true });
});
document.addEventListener('keydown', (e) => {
  if (e.key === 'Enter' && e.repeat && e.target.matches('.signing #act')) e.preventDefault();
});
