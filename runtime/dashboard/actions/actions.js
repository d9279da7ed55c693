// The buttons that change a job, and their dialogs. Only actions that the server and the job's status allow are offered.
import { can, checkbox, field, go, h, job_label, link, option_fields, place, quiet, request } from '../base/base.js';
import { open_action, unseen_actions } from './action_dialog.js';
import { open_submit } from './submit.js';
import { can_upgrade, open_upgrade } from './upgrade.js';

const DIRECTORY_HELP = 'The absolute path or the URL of a new directory that every node can write to.';

/** @param {string} label @param {() => void} onclick */
const button = (label, onclick) => h('button', { key: label, onclick }, `${label}…`);
/** @param {Api.Job} job */
const runs = (job) => !job.ended_ms && job.status !== 'stopping';

/** @param {Api.Job} job @param {Api.Flow} plan */
function rescale(job, plan) {
  const tasks = new Map([['', job.parallelism]]), values = new Map([['tasks', String(job.parallelism)]]);
  for (const { operators, parallelism } of plan.vertices) for (const { name } of operators) tasks.set(name, parallelism);
  open_action({
    title: `Rescale ${job_label(job)}`, verb: 'Rescale',
    form: () => [
      field('Operator', values, 'operator', { choices: [...tasks].map(([name, now]) => [name, `${name || 'The whole job'} (now ${now})`]),
        help: 'Chained operators are rescaled together.', changed: (name) => values.set('tasks', String(tasks.get(name))) }),
      field('Parallelism', values, 'tasks', { type: 'number', min: 1, max: job.key_groups, required: true,
        help: 'The job keeps its state, and pauses only during the switchover.' }),
    ],
    run(action) {
      const operator = values.get('operator'), parallelism = Number(values.get('tasks'));
      return action.change(job, operator ? { operators: { [operator]: parallelism } } : { parallelism });
    },
  });
}

/** @param {Api.Job} job @param {'Pause' | 'Resume'} verb @param {string[]} sources */
function pause(job, verb, sources) {
  const chosen = new Set(sources);
  open_action({
    title: `${verb} ${job_label(job)}`, verb,
    form: () => [
      h('p', null, verb === 'Pause' ? 'These sources stop reading. Checkpoints continue, and lag grows.'
        : 'These sources resume from where they were paused.'),
      sources.map((name) => checkbox(name, chosen.has(name), (on) => (on ? chosen.add(name) : chosen.delete(name)))),
    ],
    async run(action) {
      if (chosen.size === 0) throw new Error('Choose a source.');
      return action.change(job, { [verb.toLowerCase()]: [...chosen] });
    },
  });
}

/** @param {Api.Job} job */
function set_options(job) {
  const live = job.live_options ?? [], before = new Map(live.map(({ name, value = '' }) => [name, value])), values = new Map(before);
  open_action({
    title: `Set options of ${job_label(job)}`, verb: 'Set',
    form: () => [option_fields(live, values),
      quiet('These options are live: the next record sees the new value.', can('submit') && ' Other options require an upgrade.')],
    async run(action) {
      const changed = [...values].filter(([name, value]) => value !== before.get(name));
      if (changed.length === 0) throw new Error('No value has changed.');
      return action.change(job, { options: Object.fromEntries(changed) });
    },
  });
}

/**
 * For requests without an idempotency key: checks in the job's state whether a lost request has arrived.
 * @param {Api.Job} job @param {(job: Api.Job) => unknown} arrived
 */
const job_if = (job, arrived) => () => request('GET', `jobs/${job.id}`).then((now) => arrived(now) && now);

/** @param {Api.Job} job */
function savepoint(job) {
  const values = new Map();
  open_action({
    title: `Savepoint of ${job_label(job)}`, verb: 'Take savepoint',
    form: () => [h('p', null, job.ended_ms ? 'The latest checkpoint is exported as a savepoint.' : 'The job keeps running.'),
      field('Directory', values, 'directory', { required: true, help: DIRECTORY_HELP })],
    async run(action) {
      const directory = values.get('directory').trim(), written = `The savepoint was written to ${directory}.`;
      const mine = (/** @type {Api.Job} */ { live_savepoint: last }) => (last?.directory === directory ? last : undefined);
      const asked = await action.ask(`jobs/${job.id}/savepoint`, { directory, keep_running: true }, job_if(job, mine));
      if (asked.ended_ms && asked.savepoint === directory) return written;
      const last = mine(await action.follow_job(asked, (now) =>
        ({ taking: 'The savepoint is being taken…', writing: 'The savepoint is being written…' })[mine(now)?.status ?? '']));
      if (!last) throw new Error('Another savepoint was started later, so the result of this one is unknown.');
      if (last.status !== 'written') throw new Error(`The savepoint failed: ${last.message}`);
      return written;
    },
  });
}

/** @param {Api.Job} job @param {'Stop' | 'Cancel'} verb */
function end(job, verb) {
  const values = new Map();
  open_action({
    title: `${verb} ${job_label(job)}`, verb: `${verb} the job`, danger: true,
    form: () => (verb === 'Stop' ? [
      h('p', null, 'The job takes a final checkpoint and commits its output. You can start it again later.'),
      field('Savepoint (optional)', values, 'directory', { help: DIRECTORY_HELP }),
    ] : h('p', null, 'The job ends immediately, without a final checkpoint. Output since the latest checkpoint is not committed.')),
    async run(action) {
      const directory = values.get('directory')?.trim();
      const asked = await (directory
        ? action.ask(`jobs/${job.id}/savepoint`, { directory }, job_if(job, (now) => now.savepoint === directory))
        : action.ask(`jobs/${job.id}/${verb.toLowerCase()}`, {}, job_if(job, (now) => now.ended_ms)));
      const { status, message, savepoint: saved } =
        await action.follow_job(asked, (now) => !now.ended_ms && `The job is ${now.status}… ${now.message}`);
      if (status === 'failed') throw new Error(`The job has failed: ${message}`);
      if (directory && saved !== directory) throw new Error(`The job has ended as ${status}, but without the savepoint. ${message}`);
      return `The job has ended as ${status}${directory ? `, with a savepoint in ${directory}` : ''}. ${message}`;
    },
  });
}

/** @param {Api.Job} job */
const start = (job) => open_action({
  title: `Start ${job_label(job)}`, verb: 'Start the job',
  form: () => [
    h('p', null, job.newest_checkpoint ? 'The job continues from its latest checkpoint.' : 'The job has no checkpoint, so it starts over.'),
    job.savepoint && quiet('If another job has continued from its savepoint, both will process the same input.'),
  ],
  run: (action) => action.change(job, { restart: true }),
});

/** @param {Api.Job} job */
const forget = (job) => open_action({
  title: `Forget ${job_label(job)}`, verb: 'Forget the job', danger: true,
  form: () => [h('p', null, 'The cluster deletes the job’s checkpoints and no longer lists it. Savepoints and output are kept.'),
    job.warning && h('p.note', null, job.warning)],
  async run() {
    await request('DELETE', `jobs/${job.id}`);
    if (place().path[1] === String(job.id)) {
      go(link(['jobs']));
      await new Promise((resolve) => { addEventListener('hashchange', resolve, { once: true }); });
    }
    return 'The job was deleted.';
  },
});

/** @param {Api.Job} job @param {Api.Change} change */
const withdraw = (job, change) => open_action({
  title: `Withdraw change ${change.id} of ${job_label(job)}`, verb: 'Withdraw',
  form: () => h('p', null, `The job continues without this change: ${change.what}.`),
  async run(action) {
    const { status } = await action.follow_change(job, await action.ask(`jobs/${job.id}/withdraw`, { change: change.id }));
    if (status !== 'undone') throw new Error('The change has already been applied.');
    return `Change ${change.id} is withdrawn.`;
  },
});

/** @param {Api.Job} job */
export const option_actions = (job) =>
  runs(job) && can('steer') && Boolean(job.live_options?.length) && button('Set options', () => set_options(job));

/** @param {Api.Job} job @param {Api.Change} change */
export const change_actions = (job, change) =>
  !change.ended_ms && !/switching|settling/.test(change.status) && button('Withdraw', () => withdraw(job, change));

/** @param {Api.Job} job @param {Api.Flow} plan @returns {Child} */
export function job_actions(job, plan) {
  const sources = plan.vertices.flatMap(({ operators }) => operators).filter(({ kind }) => kind === 'source').map(({ name }) => name);
  const { paused = [] } = job, reading = sources.filter((name) => !paused.includes(name)), steers = runs(job) && can('steer');
  return [
    unseen_actions(),
    runs(job) && can('rescale') && sources.length > 0 && button('Rescale', () => rescale(job, plan)),
    steers && reading.length > 0 && button('Pause', () => pause(job, 'Pause', reading)),
    steers && paused.length > 0 && button('Resume', () => pause(job, 'Resume', paused)),
    option_actions(job),
    Boolean(job.ended_ms) && can_upgrade(job) && button('Start', () => start(job)),
    can_upgrade(job) && button('Upgrade', () => open_upgrade([job])),
    can('stop') && [
      (job.ended_ms ? Boolean(job.newest_checkpoint) : runs(job)) && button('Savepoint', () => savepoint(job)),
      runs(job) && button('Stop', () => end(job, 'Stop')),
      job.ended_ms ? button('Forget', () => forget(job)) : button('Cancel', () => end(job, 'Cancel')),
    ],
  ];
}

export const submit_button = () => [unseen_actions(), can('submit') && button('Submit a job', () => open_submit())];
