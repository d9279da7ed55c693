// The search page: shows the hits for the query in the address, and again after each keystroke.
/* global lunr, manual_sections */
const MAX_HITS = 30;
const SUMMARY_CHARACTERS = 240;

// The default keeps `weir.Kafka(servers` or `scan.startup.mode` as one word.
lunr.tokenizer.separator = /\W+/;
const index = lunr((builder) => {
  builder.pipeline.remove(lunr.stopWordFilter); // LIKE, WITH and others are keywords of SQL
  for (const name of ['page', 'title', 'text']) builder.field(name);
  manual_sections.forEach((section, id) => builder.add({ ...section, id }));
});
const field = document.querySelector('input[type=search]');

function element(tag, properties, ...children) {
  const made = Object.assign(document.createElement(tag), properties);
  made.append(...children);
  return made;
}

function hit({ ref }) {
  const { location, page, title, text } = manual_sections[ref];
  return element('li', {},
    element('h2', {}, element('a', { href: location }, title === page ? page : `${page} › ${title}`)),
    element('small', {}, location.split('.html')[0]),
    element('p', {}, text.slice(0, SUMMARY_CHARACTERS), text.length > SUMMARY_CHARACTERS ? '…' : ''));
}

function show() {
  const text = field.value.trim();
  const words = lunr.tokenizer(text); // index.search() would read the dashes of `--state-dir` as operators
  const hits = words.length > 0 ? index.query((query) => query.term(words)) : [];
  const count = hits.length === 1 ? '1 section matches' : `${hits.length || 'No'} sections match`;
  document.getElementById('count').textContent = text ? `${count} “${text}”.` : 'Type a term or an option.';
  document.getElementById('hits').replaceChildren(...hits.slice(0, MAX_HITS).map(hit));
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
