// The job list. Jobs with a problem come first, worst on top, each with its diagnosis.
import { submit_button } from '../actions/actions.js';
import {
  ago, by_name, can, count, exact, find_box, finder, h, job_label, known_nodes, level, link, pending, quiet, rate, server, set_title, table,
  watch,
} from '../base/base.js';
import { curve } from './curve.js';
import { attention, badge, diagnosis, health_of, lag_text, rank, shape_and_word, with_problems } from './health.js';
import { job_page } from './job.js';

const FRESH_MS = 3600e3;  // an older failure ranks below the problems of running jobs

/** @param {Api.Job} job */
function trend({ trend: values }) {
  if (!values?.some((value) => value !== null)) return undefined;
  const { line, area } = curve(values, Math.max(...values.map(Number)) * 1.1 || 1);
  return h('svg.trend', { viewBox: `0 0 ${values.length - 1} 100`, preserveAspectRatio: 'none', 'aria-hidden': true },
    h('path.under', { d: area }), h('path.line', { d: line }));
}

/** @param {Api.Job} job @param {number} now */
function trouble(job, now) {
  const health = health_of(job), { rates } = job;
  const metrics = [['Lag', lag_text(rates?.lag)], ['In', rate(rates?.read_per_s)], ['Out', rate(rates?.written_per_s)]];
  return h('li', { key: job.id }, h('a.trouble.entry', { href: link(['jobs', job.id]) },
    h('span.who', null, h('b.clamp', { title: job_label(job) }, job.name), badge(health, job.status, now, job.ended_ms)),
    h('p.why', null, diagnosis(health.sentence)),
    rates?.read_per_s !== undefined && h('dl', null,
      metrics.map(([name, value]) => h('div', null, h('dt', null, name), h('dd', null, value))))));
}

/** @param {Api.Job} job */
const job_link = (job) => h('a.entry.clamp', { href: link(['jobs', job.id]), title: `${job_label(job)}, ${job.status}` },
  level(shape_and_word(health_of(job), job.status)[0], ''), job.name);

/** @param {string} title @param {Api.Job[]} rows @param {number} per_page @param {import('../base/table.js').Column<Api.Job>[]} more */
const listing = (title, rows, per_page, more) => rows.length > 0 && h('section', null, table({
  name: 'jobs', rows, per_page, key: ({ id }) => id,
  columns: [{ title, cell: job_link, class: 'wrap' },
    { title: 'Status', cell: (job) => diagnosis(health_of(job).sentence), class: 'wrap quiet roomy' }, ...more],
}));

function no_jobs() {
  return h('div.empty.stack', null, h('h1', null, 'No jobs yet'),
    can('submit') && [h('p', null, 'Submit a SQL script or a compiled bundle, here or from a terminal:'),
      h('pre', null, 'weir submit job.sql\nweir submit build/lib/jobs/my_job.so')],
    quiet('Each job then appears here with its health, and with a diagnosis if it is slow or stuck.'),
    h('p.buttons', null, submit_button(), can('sql') && h('a.button', { href: link(['sql']) }, 'Write SQL')));
}

/** Shows the worst node problem. The nodes page lists all of them. */
function node_problems() {
  const [worst, ...others] = with_problems(known_nodes());
  return worst && h('a.note.wrong.node-problem', { href: link(['nodes']) },
    level(rank(worst.problem) < 2 ? 'bad' : 'slow', others.length > 0 ? `${others.length + 1} nodes` : `Node ${worst.name}`),
    diagnosis(worst.problem.sentence + (others.length > 0 ? `; and ${count(others.length, 'more problem')}` : '')));
}

/** @param {Api.Job[]} live @param {number} wrong how many of them have a problem */
export function headline(live, wrong) {
  const jobs = count(live.length, 'job');
  if (wrong > 0) return attention(wrong, live.length, 'job');
  if (live.length === 0) return 'No job is running';
  const restarting = live.filter(({ status }) => status === 'restarting').length;
  if (restarting > 0) return `${jobs}, ${restarting} restarting`;
  if (live.some((job) => health_of(job).level !== 'ok')) return `${jobs}, no problem found`;
  return live.length === 1 ? 'The job is healthy' : `All ${jobs} are healthy`;
}

export function jobs_page() {
  /** @type {Watched<Api.JobList>} */
  const watched = watch('jobs');
  if (!watched.data) return pending(watched);
  const { jobs, now_ms: now = Date.now() } = watched.data, fits = finder();
  if (server()?.kind === 'program' && jobs.length === 1) return job_page(String(jobs[0].id));
  const newest = new Map(jobs.map(({ name, id }) => [name, id]));
  /** A failure stops counting as a problem once a job with the same name is submitted. @param {Api.Job} job */
  const troubled = (job) => rank(health_of(job)) < 4 && !(job.ended_ms && newest.get(job.name) !== job.id);
  /** @param {Api.Job} job */
  const order = (job) => (now - (job.ended_ms ?? now) > FRESH_MS ? 4 : rank(health_of(job)));
  const wrong = jobs.filter(troubled).length, live = jobs.filter((job) => !job.ended_ms || troubled(job));
  set_title(wrong ? `${wrong} ${wrong === 1 ? 'needs' : 'need'} attention` : 'Jobs');
  if (jobs.length === 0) return [node_problems(), no_jobs()];

  const found = jobs.filter((job) => fits(`${job.name} ${job.id} ${job.status} ${health_of(job).level} ${health_of(job).sentence}`));
  const troubles = found.filter(troubled).sort((a, b) => order(a) - order(b) || b.id - a.id), rest = found.filter((job) => !troubled(job));
  return [
    h('header.top', null, h('h1', null, headline(live, wrong)), find_box('Search jobs and causes'), submit_button()),
    node_problems(),
    troubles.length > 0 && h('ul.troubles', null, troubles.map((job) => trouble(job, now))),
    listing('Running', rest.filter((job) => !job.ended_ms).sort((a, b) => by_name(a.name, b.name)), 100, [
      { title: 'Lag', cell: ({ rates }) => lag_text(rates?.lag), class: 'n',
        value: ({ rates }) => rates?.lag?.seconds ?? rates?.lag?.records },
      { title: 'In', value: ({ rates }) => rates?.read_per_s, format: rate },
      { title: 'Last 10 min', cell: trend, class: 'ample' },
      { title: 'Out', value: ({ rates }) => rates?.written_per_s, format: rate, class: 'roomy' },
      { title: 'Checkpoint', cell: (job) => ago(job.newest_checkpoint?.completed_ms, now), class: 'n ample' },
    ]),
    listing('Ended', rest.filter((job) => job.ended_ms).sort((a, b) => Number(b.ended_ms) - Number(a.ended_ms)), 10, [
      { title: 'Read', value: (job) => job.records_read, format: exact, class: 'roomy' },
      { title: 'Written', value: (job) => job.records_written, format: exact, class: 'roomy' },
      { title: 'When', cell: (job) => `${job.status} ${ago(job.ended_ms, now)}`, class: 'n' },
    ]),
    found.length === 0 && quiet('No job matches the search.'),
  ];
}
