// The recent log lines of nodes and jobs, newest first. Repeated lines are counted.
import {
  ago, checkbox, clock, dropdown, exact, find_box, finder, h, is_admin, job_label, link, mount, owns, pause_button, pending, place, quiet,
  set_query, set_title, warning, watch,
} from '../base/base.js';

const LINES = 500;

/** @param {Api.LogText} line */
const severity_and_text = ({ level, text, job, job_id }) => [
  h('span.severity', { class: (level === 'error' || level === 'warning') && level }, level),
  h('p', null, job_id !== undefined && [h('a.name', { href: link(['jobs', job_id]), title: job }, job ?? job_id), ' '],
    h('code', null, text)),
];

/** @param {Api.Log} log */
function listing({ lines, repeated, silent, now_ms: now }) {
  const fits = finder(), serious = place().query.level === 'warning';
  /** @param {Api.LogText & { node?: string }} line */
  const wanted = ({ job = '', node = '', level, text }) =>
    fits(`${job} ${node} ${level} ${text}`) && (!serious || level === 'warning' || level === 'error');
  const often = repeated.filter(wanted).sort((a, b) => b.count - a.count).slice(0, 10), shown = lines.filter(wanted);
  return [
    silent.length > 0 && warning(`No response from ${silent.join(', ')}: their log lines are missing.`),
    often.length > 0 && h('section', null, h('h2', null, 'Most repeated'), h('ul.lines', null, often.map((line) => h('li', null,
      h('b', null, `${exact(line.count)}×`), h('small', { title: `first at ${clock(line.first_ms, now)}` }, ago(line.last_ms, now)),
      severity_and_text(line))))),
    h('section', null, h('h2', null, 'Newest first ', h('small', null, 'in UTC')),
      h('ol.lines', null, shown.map((line) => h('li', { key: `${line.at_ms} ${line.node} ${line.text}` },
        h('time.quiet', null, clock(line.at_ms, now)), h('small', null, line.node), severity_and_text(line)))),
      shown.length === 0 && quiet(lines.length > 0 ? `None of the last ${lines.length} lines matches.` : 'Nothing has been logged.')),
  ];
}

/** @type {Component<{}>} */
function Logs() {
  /** @type {Api.Log | undefined} the log that stays on screen while paused */
  let held;
  return () => {
    /** @type {Api.Job[]} */
    const jobs = watch('jobs', { every_ms: 10_000, quiet: true }).data?.jobs.filter(owns) ?? [];
    const { query } = place(), job = /^\d{1,15}$/.test(query.job ?? '') ? query.job : is_admin() ? '' : jobs.at(-1)?.id;
    if (job === undefined) return quiet('You own no job. The logs of nodes and of other jobs require the role admin.');
    const watched = held ? { data: held, stale: false, at_ms: 0 } : watch(`logs?lines=${LINES}${job && `&job=${job}`}`, { every_ms: 3000 });
    const choose = (/** @type {string} */ id) => { held = undefined; set_query({ job: id }); };
    set_title('Logs');
    return [
      h('header.top', null, h('h1', null, 'Logs'),
        checkbox('Warnings and errors only', query.level === 'warning', (on) => set_query({ level: on ? 'warning' : undefined })),
        dropdown([...is_admin() ? [['', 'All jobs and nodes']] : [], ...jobs.map((one) => [one.id, job_label(one)])], choose,
          { 'aria-label': 'Job', value: job }),
        pause_button(held, () => { held = held ? undefined : watched.data; }),
        find_box('Search lines')),
      watched.data ? listing(watched.data) : pending(watched),
    ];
  };
}

export const logs_page = () => mount(Logs, {});
