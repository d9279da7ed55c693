// The application shell: navigation, theme, keyboard shortcuts, the token prompt and the warning about stale metrics.
import {
  age, can, capital, close_dialog, dialog, draw_now, go, guarded, h, known_nodes, labelled, level, link, not_found, open_dialog, pairs,
  pending, place, quiet, redraw, server, set_query, set_title, set_token, settle_polls, stalest, start, stored, token,
} from './base/base.js';
import { job_page } from './cluster/job.js';
import { jobs_page } from './cluster/jobs.js';
import { logs_page } from './cluster/logs.js';
import { nodes_page } from './cluster/nodes.js';
import { results_page } from './results/results.js';
import { sql_page } from './sql/sql.js';

const root = document.documentElement;
const KEYS = [['↑ ↓', 'previous or next job'], ['Enter', 'open the job'], ['1 … 7', 'tabs of the job page'],
  ['← →', 'move the cursor of the focused chart'], ['/', 'search'], ['Esc', 'close, or back to all jobs'],
  ['t', 'light or dark theme'], ['?', 'this help']];
const OTHER_NODES = 3;  // nodes to link to when this one does not respond
let shown_page = link(place().path);
/** @type {string | undefined} */
let first_page;  // the hash of the page's files when it was loaded

/** The pages that this server supports. The first letter of a page's name is its shortcut. */
const pages = () => [
  { name: 'jobs', title: 'Jobs', view: () => (place().path[1] ? job_page(place().path[1]) : jobs_page()), has: true },
  { name: 'nodes', title: server()?.kind === 'program' ? 'Machine' : 'Nodes', view: nodes_page, has: true },
  { name: 'logs', title: 'Logs', view: logs_page, has: server()?.role !== 'reader' },
  { name: 'sql', title: 'SQL', view: sql_page, has: can('sql') },
  { name: 'results', title: 'Results', view: results_page, has: can('query') || can('tap') },
].filter(({ has }) => has);

function switch_theme() {
  const dark = root.dataset.theme ? root.dataset.theme === 'dark' : matchMedia('(prefers-color-scheme: dark)').matches;
  root.dataset.theme = stored('localStorage', 'theme', dark ? 'light' : 'dark');
}

function sign_out() {
  stored('sessionStorage', 'token', '');
  location.reload();
}

const show_keys = () => open_dialog('Keyboard', () =>
  pairs([...pages().map(({ name, title }) => [name[0], title]), ...KEYS].map(([key, does]) => [h('kbd', null, key), does])));

/** @param {string} selector @returns {HTMLElement[]} */
const all = (selector) => Array.from(document.querySelectorAll(selector));

/** @param {KeyboardEvent} event */
function pressed(event) {
  const { key } = event, target = /** @type {HTMLElement} */ (event.target), { path, query } = place();
  if (event.defaultPrevented || event.ctrlKey || event.metaKey || event.altKey || all('dialog[open]').length > 0) return;
  const entries = all('a.entry'), step = { ArrowDown: 1, ArrowUp: -1 }[key], page = pages().find(({ name }) => name[0] === key);
  if (step && entries.length > 0) entries[entries.indexOf(target) + step]?.focus();
  else if (target.matches('input:not([type=checkbox]), textarea, select')) return key === 'Escape' ? target.blur() : undefined;
  else if (page) go(link([page.name]));
  else if (key === 'Escape' && query.records) set_query({ records: undefined });
  else if (key === 'Escape' && path[0] === 'jobs') go(link(['jobs']));
  else if (key === '/') all('input[type=search]')[0]?.focus();
  else if (key === 't') switch_theme();
  else if (key === '?') show_keys();
  else if (/^[1-9]$/.test(key)) for (const act of /** @type {const} */ (['click', 'focus'])) all('.tabs a')[Number(key) - 1]?.[act]();
  else return;
  event.preventDefault();
}

/** @param {string} current */
const head = (current) => h('header.head', null,
  h('a.logo', { href: link(['jobs']), 'aria-label': 'Weir' },
    h('svg', { viewBox: '0 0 26 18', 'aria-hidden': true }, h('path', { d: 'M0 4.5H11V16' }),
      h('path', { d: 'M15 13.5H26', opacity: 0.5 })), h('span', null, 'Weir')),
  h('nav', null, server() && pages().map(({ name, title }) =>
    h('a', { key: name, href: link([name]), 'aria-current': name === current ? 'page' : undefined }, title))),
  h('small.roomy', null, [server()?.node, server()?.version, token.text && server()?.user && `${server()?.user} (${server()?.role})`]
    .filter(Boolean).join(' · ')),
  token.text && server() && h('button.plain.roomy', { onclick: sign_out }, 'Sign out'),
  h('a.button.plain.roomy', { href: 'docs/', target: '_blank' }, 'Manual'),
  h('button.plain', { onclick: switch_theme, title: 'Switch theme' }, h('svg', { viewBox: '0 0 16 16', 'aria-hidden': true },
    h('path', { d: 'M8 1a7 7 0 1 0 .01 0ZM8 2.4v11.2a5.6 5.6 0 0 1 0-11.2Z', 'fill-rule': 'evenodd' }))),
  h('button.plain.roomy', { onclick: show_keys, 'aria-label': 'Keyboard help' }, '?'));

function token_form() {
  set_title('Token');
  /** @param {SubmitEvent & { target: HTMLFormElement }} event */
  const onsubmit = (event) => set_token(String(new FormData(event.target).get('token')).trim());
  return h('main', null, h('form.empty.card.stack', { onsubmit }, h('h1', null, 'This server requires a token'),
    token.text && h('p.note.wrong', { role: 'alert' }, 'The token was not accepted.'),
    labelled('Token', h('input', {
      type: 'password', name: 'token', required: true, pattern: '[ -~]+', autocomplete: 'off',
      appeared: (/** @type {HTMLElement} */ field) => { close_dialog(); field.focus(); },
    })),
    quiet('Enter your token, or that in the server’s ', h('code', null, '--token-file'), '. It is kept until you close this tab.'),
    h('p', null, h('button.primary', null, 'Open the dashboard'))));
}

/** @param {string} name */
function content(name) {
  if (!server()) return pending({ stale: false, at_ms: 0 });
  const page = pages().find((one) => one.name === name);
  if (page) return guarded(page.view);
  set_title('');
  return not_found(`This server has no such page${server()?.role === 'reader' ? ' for the role reader' : ''}`);
}

/** @param {Watched<unknown>} stale @param {Api.Node[]} nodes */
function no_response({ error, at_ms }, nodes) {
  const others = nodes.filter(({ name, status, http }) => name !== server()?.node && status === 'up' && http).slice(0, OTHER_NODES);
  return h('p', null, level('bad', 'No response'), capital(error?.message ?? 'still waiting for the server'),
    error?.status === 0 && server()?.kind === 'program' && '; the job may have ended', '. ',
    at_ms > 0 && h('span', { 'aria-live': 'off' }, `The metrics below are ${age(at_ms, Date.now())} old. `),
    others.map(({ name, http }, i) => [i ? ', ' : 'Open this page on ', h('a', { href: `//${http}/${location.hash}` }, name)]));
}

function shell() {
  const nodes = known_nodes();  // before the page's own view, which may poll them more often
  const { path } = place(), [name = 'jobs'] = path, page = content(name), stale = token.wanted ? undefined : stalest();
  first_page ??= server()?.page;
  if (stale) set_title('No response');
  return [
    h('button.skip', { onclick: () => all('main')[0].focus() }, 'Skip to the content'), head(name),
    h('div.alarm', { role: 'status' }, stale && no_response(stale, nodes),
      first_page !== server()?.page && h('p', null, 'The dashboard version has changed. ',
        h('button.small', { onclick: () => location.reload() }, 'Reload'))),
    token.wanted && token_form(),
    h('main', { key: path.join('/'), tabindex: -1, hidden: token.wanted, class: stale?.data !== undefined && 'stale', drawn: settle_polls },
      page),
    dialog(),
  ];
}

/** Scrolls a newly opened page to the top. The job list instead focuses the job that the user came from. */
function navigated() {
  const left = shown_page;
  shown_page = link(place().path);
  if (shown_page !== left) close_dialog();
  draw_now();
  if (shown_page === left) return;
  scrollTo(0, 0);
  const entry = all('a.entry').find((one) => one.getAttribute('href') === left);
  (entry ?? all('main')[0]).focus({ preventScroll: !entry });
}

history.scrollRestoration = 'manual';
addEventListener('hashchange', navigated);
addEventListener('keydown', pressed);
setInterval(() => stalest() && redraw(), 1000);
root.dataset.theme = stored('localStorage', 'theme');
start(all('#page')[0], shell);
