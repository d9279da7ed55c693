// The job page: the diagnosis, the graph, the history and the detail tabs.
import { job_actions } from '../actions/actions.js';
import {
  NONE, OWNER, age, ago, bullets, bytes, can, clock, count, exact, h, link, mount, not_found, number, owns, pending, place, rate,
  sentence, set_query, set_title, span, watch,
} from '../base/base.js';
import { graph } from '../graph/graph.js';
import { SHARES, swatch } from '../graph/shares.js';
import { Records } from '../results/records.js';
import { Charts } from './charts.js';
import { details } from './details.js';
import { badge, diagnosis, health_of, lag_text, shape_and_word } from './health.js';

/** @param {Api.Job} job @param {number} now */
function key_metrics(job, now) {
  const { rates, newest_checkpoint: newest, ended_ms, upload } = job, lag = rates?.lag, latency = rates?.latency_ms;
  const late = job.operators.reduce((sum, { records_late = 0 }) => sum + records_late, 0),
    dropped = late > 0 && `${count(late, 'late record')} dropped`;
  const bad = job.operators.flatMap(({ metrics }) => metrics).filter(({ name }) => name === 'bad_rows')
    .reduce((sum, metric) => sum + Number(metric.count ?? 0), 0);
  const since = job.attempt > 1 && 'since the last start';  // a restart or a change resets the counters
  const entries = ended_ms ? [
    ['Ran for', age(job.submitted_ms, ended_ms), `until ${clock(ended_ms, now)} UTC`],
    ['Read', count(job.records_read, 'record'), since], ['Written', count(job.records_written, 'record'), dropped],
  ] : [
    ['Lag', lag_text(lag), lag?.records && Number(lag.seconds) >= 1 && count(lag.records, 'record'),
      lag?.catch_up_s && `catches up in ${span(lag.catch_up_s * 1000)}`],
    ['In', rate(rates?.read_per_s), `${number(job.records_read)} read`, since, bad && count(bad, 'bad row')],
    ['Out', rate(rates?.written_per_s), `${number(job.records_written)} written`, dropped],
    ['Latency, p50', span(latency?.p50), latency && `p99 ${span(latency.p99)}`],
    ['State', bytes(rates?.state_bytes)],
  ];
  entries.push(['Last checkpoint', ago(newest?.completed_ms, now),
    newest && `${bytes(newest.bytes)}${newest.duration_ms === undefined ? '' : ` in ${span(newest.duration_ms)}`}`,
    upload && (upload.error ? 'upload failing' : upload.behind_since_ms ? 'uploading' : upload.checkpoint && 'uploaded')],
    ['Restarts', exact(job.restarts), !ended_ms && `in ${age(job.submitted_ms, now)}`]);
  return h('dl.figures', null, entries.map(([name, value, ...more]) => h('div', null, h('dt', null, name),
    h('dd', { class: value === NONE && 'quiet' }, value, more.map((text) => Boolean(text) && h('small', null, text))))));
}

/** @param {Api.Job} job @param {Api.Flow} plan @param {number} now */
function header(job, plan, now) {
  const health = health_of(job), { live_savepoint: live, message } = job;
  const facts = [...health.facts, (health.message_in ?? 'none') === 'none' && message,
    job.savepoint && `savepoint: ${job.savepoint}`, live && `savepoint ${live.directory}: ${live.message || live.status}`,
  ].filter(Boolean).map(String);
  const has_views = !job.ended_ms && plan.vertices.some(({ operators }) => operators.some(({ name }) => name.startsWith('view/')));
  return h('header.job', { class: health.cause && 'troubled' },
    h('p.who', null, h('b', null, job.name), badge(health, job.status, now, job.ended_ms),
      h('small', null, `job ${job.id}`, job.options[OWNER] && ` · owned by ${job.options[OWNER]}`,
        health.cause && health.since_ms && !job.ended_ms && ` · since ${clock(health.since_ms, now)} UTC`)),
    h('div.buttons', null, has_views && h('a.button', { href: link(['results'], { id: job.id }) }, 'Results'),
      owns(job) && [h('a.button', { href: link(['logs'], { job: job.id }) }, 'Logs'), job_actions(job, plan)]),
    h('h1', { class: health.sentence.length > 180 && 'long' }, diagnosis(health.sentence)),
    (health.advice || facts.length > 0) && h('div.because', null,
      bullets(facts.map(diagnosis)),
      health.advice && h('p', null, h('small', null, 'Advice'), sentence(health.advice))));
}

/** @param {boolean} tappable */
const legend = (tappable) => h('footer.legend', null,
  h('p', null, h('svg', { width: 36, height: 14, 'aria-hidden': true }, ['bank', 'bed'].map((part) => h(`path.${part}`, { d: 'M0 7H36' })),
    h('path.water', { d: 'M0 7H18', 'stroke-width': 12 }), h('path.water', { d: 'M18 7H36', 'stroke-width': 1.5 })),
  'A full channel is under backpressure.', tappable && ' Select a rate or an operator to see its records.'),
  h('ul', null, SHARES.map(([key, name]) => h('li', null, swatch(key), name))));

/** A stream's live records, with the other streams of its vertex to choose from. @param {Api.Job} job @param {Api.Flow} plan */
function records(job, { vertices, edges }) {
  const { records: stream } = place().query;
  const streams = vertices.map(({ id, operators }) => [...new Set([...operators.map(({ name }) => name),
    ...edges.flatMap((edge) => (edge.from === id && edge.stream ? [edge.stream] : []))])]).find((names) => names.includes(stream ?? ''));
  return stream && streams && mount(Records, { job, stream, streams, choose: (name) => set_query({ records: name }) });
}

/** @param {string} id from the URL */
export function job_page(id) {
  // The job list reveals an unknown job without a failed request, and includes the leader's clock.
  /** @type {Watched<Api.JobList>} */
  const watched = watch('jobs');
  if (!watched.data) return pending(watched);
  const { jobs, now_ms: now = Date.now() } = watched.data, job = jobs.find((one) => String(one.id) === id);
  set_title(job ? `${job.name}: ${shape_and_word(health_of(job), job.status)[1]}` : '');
  if (!job) return not_found(`There is no job ${id}`);
  /** @type {Api.Flow | undefined} */
  const flow = watch(`jobs/${job.id}/flow`).data;
  const plan = flow ?? { vertices: [], edges: [] }, chosen = place().query.records, tappable = can('tap') && owns(job) && !job.ended_ms;
  const choose = tappable ? (/** @type {string} */ name) => set_query({ records: name === chosen ? undefined : name }) : undefined;
  return [
    header(job, plan, now),
    job.attempt > 0 && key_metrics(job, now),
    job.last_lines.length > 0 && h('details.last-lines', { open: job.status === 'failed' },
      h('summary', null, 'Output of the last worker that ended unexpectedly'), h('pre', null, job.last_lines.join('\n'))),
    flow && [
      h('div.river', null, graph({ plan, health: job.health, chosen, choose }),
        plan.vertices.some(({ time }) => time) && legend(tappable)),
      tappable && records(job, plan),
      mount(Charts, { job, plan, now }, job.id),
      details({ job, plan, now }),
    ],
  ];
}
