// The rota works without this script. It prints the calendar, and proposes this machine's time zone
// for a first rota: only the browser knows the zone's name on every system.

function proposeZone() {
  const field = document.getElementById('rota-zone');
  if (!field || field.list.children.length) return;
  field.list.append(...Intl.supportedValuesOf('timeZone').map((zone) => new Option(zone)));
  field.value ||= Intl.DateTimeFormat().resolvedOptions().timeZone;
}
document.addEventListener('view', proposeZone);
proposeZone();

document.addEventListener('click', ({ target }) => { if (target.id === 'print-rota') print(); });
