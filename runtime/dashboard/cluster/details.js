// The tabs at the bottom of a job's page. Only the open one is polled.
import { change_actions, option_actions } from '../actions/actions.js';
import {
  NONE, age, ago, byte_rate, bytes, can, capital, clock, count, date_time, exact, find_box, finder, h, here, level, link, meter, number,
  owns, pairs, pending, percent, place, quiet, rate, sentence, set_query, span, table, watch,
} from '../base/base.js';
import { mostly, own_share, time_bar } from '../graph/shares.js';
import { diagnosis, lag_text } from './health.js';
import { has_mirror, tables } from './mirrors.js';

/** @typedef {{ job: Api.Job, plan: Api.Flow, now: number }} Props */

/** Truncates a long chain name, but keeps the task number visible. @param {string | undefined} name */
function task_name(name) {
  const [, chain = name, index] = name?.match(/^(.*) (\(\d+\/\d+\))$/s) ?? [];
  return name && h('span.task', { title: name }, h('span', null, chain), index && ` ${index}`);
}

/** @param {Props} props */
function tasks({ job, plan, now }) {
  /** @type {Watched<Api.TaskList>} */
  const watched = watch(`jobs/${job.id}/tasks`);
  if (!watched.data) return pending(watched);
  if (watched.data.tasks.length === 0) return quiet(job.ended_ms ? 'The job has ended.' : 'No task has started yet.');
  const fits = finder(), { health } = job, worst = new Set(plan.vertices.map((vertex) => vertex.worst?.task));
  /** @param {Api.Task} task */
  const weight = ({ id, vertex }) => (id === health?.task ? 4 : 0) + (vertex === health?.vertex ? 2 : 0) + (worst.has(id) ? 1 : 0);
  const rows = watched.data.tasks.filter(({ name, node }) => fits(`${name} ${node}`)).sort((a, b) => weight(b) - weight(a) || a.id - b.id);
  return [
    (watched.data.tasks.length > 12 || place().query.find !== undefined) && find_box('Search tasks and nodes'),
    rows.length === 0 ? quiet('No task matches the search.') : table({ name: 'tasks', rows, key: ({ id }) => id, per_page: 16, columns: [
      { title: 'Task', cell: ({ id, name }) => (health?.cause && id === health.task ? level('slow', task_name(name)) : task_name(name)) },
      { title: 'Node', cell: ({ node }) => node },
      { title: 'Time', class: 'spent', cell: ({ flow }) => (flow?.time ? [time_bar(flow.time), mostly(flow.time)] : NONE),
        value: ({ flow }) => own_share(flow?.time) },
      { title: 'Records', value: (task) => task.records_in + task.records_read, format: number, class: job.ended_ms ? '' : 'ample' },
      { title: 'In', value: ({ flow }) => flow?.in_per_s, format: rate },
      { title: 'Out', value: ({ flow }) => flow?.out_per_s, format: rate },
      { title: 'Sent', value: ({ flow }) => flow?.bytes_out_per_s, format: byte_rate, class: 'ample' },
      { title: 'Queue', value: ({ flow }) => flow?.queued_batches, format: exact, class: 'ample' },
      { title: 'Lag', class: 'n', cell: ({ flow }) => lag_text(flow?.lag), value: ({ flow }) => flow?.lag?.records ?? flow?.lag?.seconds },
      { title: 'State', value: (task) => task.state_bytes || undefined, format: bytes },
      { title: 'Watermark', class: 'n', cell: (task) => clock(task.watermark_ms, now),
        value: (task) => (task.watermark_ms === undefined ? undefined : 1e16 - task.watermark_ms) },
      { title: 'Held back by', class: 'quiet', cell: ({ flow }) => task_name(flow?.watermark_holder?.replace(/^\d+$/, 'split $&')) },
    ] }),
  ];
}

/** @param {Props} props */
function operators({ job, plan }) {
  const rows = plan.vertices.flatMap((vertex) =>
    vertex.operators.map((one, i) => ({ ...one, vertex, hot: i ? undefined : vertex.hot_key })));
  if (rows.length === 0) return quiet('The job has no plan yet.');
  return table({ name: 'operators', rows, per_page: 30, columns: [
    { title: 'Operator', class: 'wrap', cell: ({ name }) =>
      (can('tap') && owns(job) && !job.ended_ms ? h('a', { href: here({ records: name }) }, name) : name) },
    { title: 'Type', class: 'quiet', cell: ({ kind }) => kind },
    { title: 'Tasks', class: 'n', cell: ({ vertex }) => vertex.parallelism },
    { title: 'Time share', cell: ({ time }) => (time === undefined ? NONE : meter(time, percent(time))), value: ({ time }) => time },
    { title: 'In', value: (one) => one.in_per_s, format: rate },
    { title: 'Out', value: (one) => one.out_per_s, format: rate },
    { title: 'State', value: (one) => one.state_bytes || undefined, format: bytes },
    { title: 'Late', value: (one) => one.late_per_s, format: rate },
    { title: 'Calls', class: 'n', cell: ({ calls }) =>
      calls && [span(calls.mean_ms), h('small', null, `${exact(calls.under_way)} of ${exact(calls.capacity)} in flight`)] },
    { title: 'Hot key', class: 'wrap', cell: ({ hot }) => hot && [h('code', null, hot.key), ` ${percent(hot.share)}`] },
  ] });
}

/** @param {Props} props */
function checkpoints({ job, now }) {
  /** @type {Watched<Api.CheckpointList>} */
  const watched = watch(`jobs/${job.id}/checkpoints`);
  if (!watched.data) return pending(watched);
  const { checkpoints: retained, recent = [], in_progress: open, interval_ms } = watched.data;
  /** @type {Partial<Api.CheckpointRun & Api.Checkpoint>[]} */
  const rows = [...new Set([...recent, ...retained].map(({ id }) => id))].sort((a, b) => b - a).map((id) => {
    const run = recent.find((one) => one.id === id);
    return { completed_ms: run && run.triggered_ms + run.duration_ms, ...run, ...retained.find((one) => one.id === id) };
  });
  const longest = Math.max(...rows.map(({ duration_ms = 0 }) => duration_ms));
  return [
    h('p.note', { class: open && now - open.since_ms > Math.max(5000, interval_ms ?? 0) && 'wrong' }, open
      ? [h('b', null, `Checkpoint ${open.id}`),
        ` has been in progress for ${age(open.since_ms, now)}; ${open.tasks_stored} of ${count(open.tasks, 'task')} acknowledged. `,
        open.waits_for && diagnosis(open.waits_for)]
      : `${interval_ms && !job.ended_ms ? `Checkpoint interval: ${span(interval_ms)}; ` : ''}${exact(retained.length)} retained.`),
    rows.length > 0 && table({ name: 'checkpoints', rows, key: ({ id }) => id, per_page: 10, columns: [
      { title: 'ID', cell: ({ id }) => exact(id) },
      { title: 'Status', class: 'wrap', cell: ({ status, kind, message }) => (status === 'failed'
        ? [level('bad', 'Failed'), h('small', null, message)] : kind === 'savepoint' ? kind : kind ? 'retained' : status) },
      { title: 'Ended', class: 'n', cell: (one) => ago(one.completed_ms, now) },
      { title: 'Duration', cell: ({ duration_ms }) =>
        (duration_ms === undefined ? NONE : meter(duration_ms / longest, span(duration_ms))), value: (one) => one.duration_ms },
      { title: 'Alignment', value: (one) => one.align_ms, format: span },
      { title: 'Write', value: (one) => one.write_ms, format: span },
      { title: 'Commit', value: (one) => one.commit_ms, format: span },
      { title: 'Size', value: (one) => one.bytes, format: bytes },
      { title: 'New data', value: (one) => one.new_bytes, format: bytes },
      { title: 'Slowest task', class: 'quiet', cell: (one) => task_name(one.last_task) },
    ] }),
  ];
}

/** @param {Props} props */
function changes({ job, now }) {
  /** @type {Watched<{ changes: Api.Change[] }>} */
  const watched = watch(`jobs/${job.id}/changes`);
  if (!watched.data) return pending(watched);
  const rows = watched.data.changes;
  if (rows.length === 0) return quiet('The job has not been changed since it was submitted.');
  return table({ name: 'changes', rows, key: ({ id }) => id, per_page: 12, columns: [
    { title: 'ID', cell: ({ id }) => id },
    { title: 'Change', class: 'wrap', cell: ({ what, message, notes }) =>
      [sentence(what), [message, ...notes].map((note) => note && h('small', null, note))] },
    { title: 'Status', cell: ({ status }) => level(status === 'done' ? 'well' : status === 'undone' ? 'slow' : 'idle', capital(status)) },
    { title: 'Requested', class: 'n', cell: (one) => ago(one.asked_ms, now) },
    { title: 'Duration', value: (one) => one.ended_ms && one.ended_ms - one.asked_ms, format: span },
    { title: 'Pause', value: (one) => one.pause_ms, format: span },
    { title: 'State moved', value: (one) => one.moved_bytes || undefined, format: bytes },
    { title: '', class: 'n', cell: (one) => change_actions(job, one) },
  ] });
}

/** @param {Props} props */
function options({ job }) {
  const live = new Map(job.live_options?.map(({ name, value }) => [name, value]));
  const rows = [...new Set([...Object.keys(job.options), ...live.keys()])].sort().map((name) =>
    ({ name, value: live.get(name) ?? Object.entries(job.options).find(([key]) => key === name)?.[1] }));
  const about = [['Submitted', `${date_time(job.submitted_ms)} UTC`], ['Parallelism', job.parallelism], ['Key groups', job.key_groups],
    ['Attempt', job.attempt], ['Paused sources', job.paused?.join(', ')], ['Restored from', job.from_savepoint],
    ['Bundle', job.bundle && h('code', null, job.bundle)]];
  return [
    rows.length === 0 ? quiet('No option is set.') : table({ name: 'options', rows, key: ({ name }) => name, columns: [
      { title: 'Option', class: 'wrap', cell: ({ name }) => name },
      { title: 'Value', class: 'wrap', cell: ({ value }) =>
        (value === undefined ? h('span.quiet', null, 'default') : h('code', null, value)) },
      { title: 'Live', class: 'quiet wrap', cell: ({ name }) => live.has(name) && 'can be set while the job runs' },
    ] }),
    h('p.buttons', null, option_actions(job)),
    pairs(about.filter(([, value]) => value)),
  ];
}

/** @param {Api.Metric} metric */
function metric_value({ kind, count: total, value, sum, buckets = [] }) {
  if (kind === 'gauge') return value === undefined ? NONE : String(Math.abs(value) < 1000 ? Number(value.toPrecision(6)) : value);
  if (kind !== 'histogram') return exact(total);
  const most = Math.max(...buckets.map((bucket) => bucket.count));
  return [`${exact(total)} values`, sum !== undefined && Number(total) > 0 && `, mean ${number(sum / Number(total))}`,
    pairs(buckets.map(({ up_to, count: n }) => [up_to === undefined ? 'above' : `≤ ${up_to}`, meter(n / most, exact(n))]), 'buckets')];
}

/** @param {Props} props */
function metrics({ job }) {
  const rows = job.operators.flatMap(({ name: operator, metrics: own, records_late }) => [
    ...(records_late === undefined ? [] : [{ name: 'records_late', kind: 'counter', count: records_late }]), ...own,
  ].map((/** @type {Api.Metric} */ metric) => ({ operator, ...metric })));
  if (rows.length === 0) return quiet('The job reports no custom metrics. Counters, gauges and histograms of its functions appear here.');
  return table({ name: 'metrics', rows, per_page: 30, columns: [
    { title: 'Metric', class: 'wrap', cell: ({ name }) => name },
    { title: 'Operator', class: 'wrap', cell: ({ operator, task }) => [operator, task !== undefined && h('small', null, `task ${task}`)] },
    { title: 'Type', class: 'quiet roomy', cell: ({ kind }) => kind },
    { title: 'Value', cell: metric_value },
  ] });
}

/** @param {Props} props */
function script({ job }) {
  /** @type {Watched<{ script?: string, masked?: boolean }>} */
  const watched = watch(`bundles/${job.bundle}/description`, { every_ms: Infinity });  // a bundle never changes
  if (!watched.data) return pending(watched);
  if (watched.data.script === undefined) return quiet('This job is compiled code, and has no script.');
  return [h('pre', null, watched.data.script), watched.data.masked && quiet('Values that look like passwords are masked.'),
    h('p.buttons', null, h('a.button', { href: link(['sql'], { job: job.id }) }, 'Open in the editor'))];
}

/** @param {Api.Job} job @returns {[string, (props: Props) => Child][]} */
const tabs_of = (job) => Object.entries({
  tasks, ...(owns(job) && has_mirror(job) && { tables }),
  operators, checkpoints, ...(owns(job) && { changes, options }), metrics, ...(owns(job) && can('submit') && { script }),
});

/** @param {Props} props */
export function details(props) {
  const tabs = tabs_of(props.job), [open, view] = tabs.find(([name]) => name === place().query.tab) ?? tabs[0];
  /** @param {string} tab */
  const opener = (tab) => (/** @type {MouseEvent} */ event) => {
    if (event.ctrlKey || event.metaKey) return;
    event.preventDefault();
    set_query({ tab });
  };
  return h('section.details', null,
    h('nav.tabs', { 'aria-label': 'Details' }, tabs.map(([tab]) =>
      h('a', { href: here({ tab }), onclick: opener(tab), 'aria-current': tab === open ? 'true' : undefined }, capital(tab)))),
    h('div.stack', { key: open }, view(props)));
}
