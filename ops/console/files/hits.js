// The box of a group selects its hits, the folded ones too. This script shows that, and counts.

function countSelected(form) {
  let count = 0;
  for (const group of form.querySelectorAll('tbody')) {
    const all = group.querySelector('.all'), rows = group.querySelectorAll('input:checked:not(.all)').length;
    if (all) all.indeterminate = !all.checked && rows > 0;
    count += all?.checked ? Number(all.dataset.count) : rows;
  }
  const counter = document.getElementById('selected');
  counter.textContent = count;
  counter.hidden = count === 0;
}

document.addEventListener('change', ({ target }) => {
  const group = target.closest('#triage tbody');
  if (!group) return;
  if (target.matches('.all')) for (const box of group.querySelectorAll('input')) box.checked = target.checked;
  else if (!target.checked) for (const all of group.querySelectorAll('.all')) all.checked = false;
  countSelected(target.form);
});
