// The box of a group selects its hits, the folded ones too. This script shows that, and counts.
// "Select all" ticks the boxes on the page, so it never covers a hit that arrives later.

function countSelected(form) {
  let count = 0;
  for (const group of form.querySelectorAll('tbody')) {
    const all = group.querySelector('.all'), rows = group.querySelectorAll('input:checked:not(.all)').length;
    if (all) all.indeterminate = !all.checked && rows > 0;
    count += all?.checked ? Number(all.dataset.count) : rows;
  }
  const every = document.getElementById('select-all');
  every.checked = !form.querySelector('tbody input:not(:checked)');
  every.indeterminate = !every.checked && count > 0;
  const counter = document.getElementById('selected');
  counter.textContent = count;
  counter.hidden = count === 0;
}

document.addEventListener('change', ({ target }) => {
  const group = target.closest('#triage tbody, #triage');
  if (!group) return;
  if (target.matches('.all, #select-all')) for (const box of group.querySelectorAll('input')) box.checked = target.checked;
  else if (!target.checked) for (const all of group.querySelectorAll('.all')) all.checked = false;
  countSelected(target.form);
});
