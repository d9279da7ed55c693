// The search page: shows the hits for the query in the address, and again after each keystroke.
/* global ManualSearch, manual_entries */
const MOST_PAGES = 20;
const MOST_SECTIONS = 3;
const EXCERPT_WORDS = 36;

const search = new ManualSearch(manual_entries);
const field = document.querySelector('input[type=search]');

function element(tag, properties, ...children) {
  const made = Object.assign(document.createElement(tag), properties);
  made.append(...children);
  return made;
}

/** The passage that has the most words of the query, with those marked. */
function excerpt(text, terms) {
  const words = text.split(/\s/);
  const found = words.map((word) => ManualSearch.terms_of(word).find((term) => terms.includes(term)));
  const variety = (start) => new Set(found.slice(start, start + EXCERPT_WORDS - 8).filter(Boolean)).size;
  const best = found.reduce((most, term, at) => (term && variety(at) > variety(most) ? at : most), 0);
  const start = Math.max(0, best - 6);
  const shown = words.slice(start, start + EXCERPT_WORDS).flatMap((word, i) => [found[start + i] ? element('mark', {}, word) : word, ' ']);
  return element('p', {}, start > 0 ? '… ' : '', ...shown, start + EXCERPT_WORDS < words.length ? '…' : '');
}

function hit(sections, terms) {
  const link = ({ url, anchor }, text) => element('a', { href: anchor ? `${url}#${anchor}` : url }, text);
  const [best, ...others] = sections.slice(0, MOST_SECTIONS);
  return element('li', {},
    element('h2', {}, link(best, best.anchor ? `${best.page} › ${best.title}` : best.page)),
    element('small', {}, best.url.replace('.html', '')),
    excerpt(best.text || best.code, terms),
    element('div', {}, ...others.map((section) => link(section, section.title))));
}

function show() {
  const query = field.value.trim();
  const pages = search.find(query);
  const count = pages.length === 1 ? '1 page matches' : `${pages.length || 'No'} pages match`;
  document.getElementById('count').textContent = query ? `${count} “${query}”.` : 'Type a term or a question.';
  document.getElementById('hits').replaceChildren(...pages.slice(0, MOST_PAGES).map((page) => hit(page, ManualSearch.terms_of(query))));
}

function update(event) {
  event.preventDefault();
  history.replaceState(null, '', `?${new URLSearchParams({ q: field.value })}`);
  show();
}

field.value = new URLSearchParams(location.search).get('q') ?? '';
field.addEventListener('input', update);
field.form.addEventListener('submit', update);
field.focus();
show();
