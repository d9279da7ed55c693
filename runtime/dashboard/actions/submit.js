// The dialog that submits a bundle or a SQL script as a new job.
import { bullets, checkbox, close_dialog, field, h, job_label, link } from '../base/base.js';
import { open_action } from './action_dialog.js';
import { Code } from './code.js';

const START_MS = 10_000;  // a job that waits for slots is left to the jobs page after this

/** @param {Action} action @param {string} name @param {{ found: boolean, allowed: boolean }} duplicate */
async function check_duplicate(action, name, duplicate) {
  /** @type {{ jobs: Api.Job[] }} */
  const known = await action.ask('jobs');
  const other = known.jobs.find((one) => one.name === name && !one.ended_ms && one.status !== 'stopping');
  duplicate.found = Boolean(other);
  if (other && !duplicate.allowed) {
    throw new Error(`${job_label(other)} is already ${other.status}. Upgrade that job, choose another name, or confirm a second job.`);
  }
}

/**
 * Works like `weir submit`: each job of a script must finish before the next starts, and a savepoint applies to the last job.
 * @param {Action} action @param {Code} code @param {{ found: boolean, allowed: boolean }} duplicate of the job's name
 */
async function submit(action, code, duplicate) {
  if (code.script === undefined && !code.bundle) throw new Error('Choose a bundle or a script.');
  const options = code.given({}), name = code.values.get('name'), continues = Boolean(code.values.get('savepoint'));
  const planned = await code.pack(action, options, { ddl: 'plan', continues });
  if (planned.jobs.length > 0) await check_duplicate(action, name || planned.jobs[planned.jobs.length - 1].name, duplicate);
  const from_savepoint = code.values.get('savepoint') || planned.jobs.at(-1)?.savepoint;
  /** @param {Api.ScriptJob} one @param {string} suffix of its name */
  const request_of = (one, suffix) => ({
    bundle: one.bundle, options, from_savepoint, name: name ? name + suffix : undefined,
    parallelism: code.number('parallelism') ?? one.parallelism,
    checkpoint_interval_ms: code.number('interval', 1000) ?? one.checkpoint_interval_ms,
    accept: code.consents.given('accept'), drop_state: code.consents.given('drop-state'),
  });
  // All jobs are checked before the first statement changes anything.
  for (const [i, one] of planned.ddl.length > 0 || planned.jobs.length > 1 ? planned.jobs.entries() : []) {
    const is_last = i === planned.jobs.length - 1;
    if (is_last || !from_savepoint) await action.ask('submissions/check', request_of(one, is_last ? '' : `-${i + 1}`));
  }
  const { jobs, ddl } = planned.ddl.length > 0 ? await code.pack(action, options, { ddl: 'run', continues }) : planned;
  if (jobs.length === 0) return ['The script defines no job. These statements have run:', bullets(ddl)];
  const last = jobs[jobs.length - 1];
  /** @param {Api.ScriptJob} one @param {string} suffix of its name @param {(job: Api.Job) => Child} progress */
  const run = async (one, suffix, progress) => {
    const job = await action.once('jobs', request_of(one, suffix),
      (made) => action.follow_job(made, (now) => !now.ended_ms && progress(now)));
    if (job.status === 'failed') throw Object.assign(new Error(`${job_label(job)} has failed: ${job.message}`), { body: job });
    return job;
  };
  for (const [i, one] of from_savepoint ? [] : jobs.slice(0, -1).entries()) {
    const job = await run(one, `-${i + 1}`,
      (now) => `${job_label(now)} is ${now.status}… Keep this tab open: the next job is submitted when this one finishes.`);
    if (job.status !== 'finished') throw new Error(`${job_label(job)} did not finish, so the later statements were not submitted.`);
  }
  const until = performance.now() + START_MS;
  const job = await run(last, '',
    (now) => now.status !== 'running' && performance.now() < until && `${job_label(now)} is ${now.status}… ${now.message}`);
  return [h('a', { href: link(['jobs', job.id]), onclick: close_dialog }, job_label(job)),
    ` is submitted. Status: ${job.status}. ${job.warning ?? job.message}`];
}

/** @param {import('./code.js').Edited} [edited] absent: the user chooses a file */
export function open_submit(edited) {
  const code = new Code(), { values } = code, duplicate = { found: false, allowed: false };
  open_action(
      {
        title: 'Submit a job',
        verb: 'Submit',
        form: (action) =>
            [!edited && code.file_field(action, 'Bundle or script', 'The job’s shared object, or a .sql file.'),
             h('div.fields', null, field('Job name', values, 'name', {placeholder: code.name}),
               field('Parallelism', values, 'parallelism', {type: 'number', min: 1, placeholder: 'default'})),
             code.fields(
                 {},
                 [
                   field(
                       'Checkpoint interval in seconds', values, 'interval',
                       {type: 'number', min: 0.001, step: 'any', placeholder: 'default'}),
                   field('Start from a savepoint', values, 'savepoint', {help: 'An absolute path or a URL that every node can read.'}),
                 ]),
             code.consents.fields(action.error_terms),
             duplicate.found &&
                 checkbox(
                     'Run a second job with this name, which may write results twice', duplicate.allowed,
                     (allowed) => { duplicate.allowed = allowed; }),
  ],
        run: (action) => submit(action, code, duplicate),
      },
      edited && ((action) => code.take_script(action, edited)));
}
