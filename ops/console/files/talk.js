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
  if (form && (e.detail.moved || length > before)) form.scrollIntoView({ block: 'nearest' });
});
