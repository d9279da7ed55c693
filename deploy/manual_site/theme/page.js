// Applies the color scheme that was chosen in the dashboard, and lets the slash key open the search.
try {
  document.documentElement.dataset.theme = localStorage.getItem('weir.theme') ?? '';
} catch {
  // Storage is blocked, so the system's color scheme applies.
}

addEventListener('keydown', (event) => {
  const field = document.querySelector('input[type=search]');
  if (event.key !== '/' || event.target === field) return;
  event.preventDefault();
  field.focus();
});

addEventListener('DOMContentLoaded', () => {
  const pages = document.getElementById('pages');
  pages.scrollTop = (pages.querySelector('[aria-current]')?.offsetTop ?? 0) - pages.clientHeight / 2;
});
