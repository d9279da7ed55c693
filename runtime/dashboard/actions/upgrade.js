// The dialog that upgrades a job. It submits exactly the request whose dry run is on screen.
import {bullets, can, close_dialog, field, h, job_label, link, owns, request} from '../base/base.js';

import {open_action, reveal} from './action_dialog.js';
import {Code} from './code.js';
import {Consents, without_flags} from './consents.js';

/** @typedef {import('./code.js').Edited} Edited */

const BACKFILLS = [['', 'Automatic'], ['on', 'On, including all sinks'], ['retained', 'From the remaining history'], ['off', 'Off']];

class Upgrade {
  code = new Code();
  #is_script = false;
  /** @type {{ form: string, body: object, notes: Api.Note[], ddl: string[] } | undefined} */ #tried;

  /** @param {Api.Job[]} jobs @param {Edited} [edited] */
  constructor(jobs, edited) {
    this.jobs = jobs;
    this.edited = edited;
    this.job = jobs[0];
    this.#choose(String(this.job.id));
  }

  /** @param {string} id */
  #choose(id) {
    this.job = this.jobs.find((one) => String(one.id) === id) ?? this.job;
    this.code.options = new Map([...Object.entries(this.job.options), ...[...this.edited?.options ?? []].filter(([, value]) => value)]);
    this.code.consents = new Consents();
    this.code.values.set('job', id);
  }

  /** Serializes every input that a dry run depends on. */
  #form() {
    const { bundle, script, options, values, consents } = this.code;
    return JSON.stringify([bundle, script, [...options], [...values], consents.given('drop-state')]);
  }

  /** The dry run, unless the form has been edited since. */
  get tried() { return this.#tried?.form === this.#form() ? this.#tried : undefined; }

  /** @param {Action} action */
  async prepare(action) {
    if (this.edited) return this.code.take_script(action, this.edited);
    // A new file can still be chosen if the old one cannot be read.
    const { options = [], script } = await request('GET', `bundles/${this.job.bundle}/description`).catch(() => ({}));
    [this.code.declared, this.#is_script] = [options, script !== undefined];
  }

  /** @param {Action} action */
  async dry_run(action) {
    this.#tried = undefined;
    const { code, job } = this, options = code.given(job.options);
    const { jobs, ddl } = await code.pack(action, options, { ddl: 'plan', continues: true }), bundle = jobs.at(-1)?.bundle;
    const backfill = ['weir.backfill', 'weir.backfill-rate'].map((name) => [name, code.values.get(name)]).filter(([, value]) => value);
    const body = {
      bundle,
      restart: !bundle,
      drop_state: code.consents.given('drop-state'),
      shadow_ms: code.number('shadow', 1000),
      probation_ms: code.number('probation', 1000),
      options: Object.fromEntries([...Object.entries(options).filter(([name, value]) => job.options[name] !== value), ...backfill]),
      unset: Object.keys(job.options).filter((name) => !Object.hasOwn(options, name)),
    };
    const { details = [], controls = {} } = await action.ask(`jobs/${job.id}/changes`, { ...body, dry_run: true });
    const notes = details.map((/** @type {Api.Note} */ note) => ({ ...note, text: without_flags(note, controls) }));
    this.#tried = { form: this.#form(), body, notes: [...ddl.map((statement) => ({ text: `${statement} runs first` })), ...notes], ddl };
  }

  /** @param {Action} action */
  view(action) {
    const {code, job} = this, {values} = code, notes = this.tried?.notes, is_sql = this.#is_script || Boolean(this.edited);
    return [
      this.edited ?
          field('Job', values, 'job', {choices: this.jobs.map((one) => [one.id, job_label(one)]), changed: (id) => this.#choose(id)}) :
          code.file_field(action, 'New bundle or script', 'Leave empty to restart the current code from its state with new options.'),
      this.#is_script && h('a', {href: link(['sql'], {job: job.id}), onclick: close_dialog}, 'Edit the job’s script'),
      is_sql && field('Backfill', values, 'weir.backfill', {
        choices: BACKFILLS,
        help: 'Edited and new queries also cover the rows that the job has already read. The dry run lists what each sink receives.',
        changed: () => { code.consents = new Consents(); },
      }),
      code.fields(
          job.options,
          [
            is_sql &&
                field('Backfill rate in rows per second', values, 'weir.backfill-rate', {type: 'number', min: 1, placeholder: '500000'}),
            field(
                'Shadow run in seconds', values, 'shadow',
                {type: 'number', min: 1, help: 'The new code first runs alongside the old code and must produce the same rows.'}),
            field(
                'Probation in seconds', values, 'probation',
                {type: 'number', min: 0, placeholder: '300', help: 'If the job fails within this time, the upgrade is rolled back.'}),
          ]),
      notes &&
          h('div.note.dry-run', {role: 'status', appeared: reveal}, h('b', null, 'Dry run: nothing has changed yet.'),
            bullets(notes.map(({ text }) => text)), !notes.some(({ code }) => code === 'state_unknown') && 'All other state is kept.'),
      code.consents.fields([...notes ?? [], ...action.error_terms], () => action.start(() => this.dry_run(action))),
    ];
  }
}

/** An upgrade also restarts a job that has failed or was stopped. @param {Api.Job} job */
export const can_upgrade = (job) => can('submit') && owns(job) && !['finished', 'stopping'].includes(job.status);

/** @param {Api.Job[]} jobs to choose from @param {Edited} [edited] absent: the user may choose a file */
export function open_upgrade(jobs, edited) {
  const upgrade = new Upgrade(jobs, edited);
  open_action({
    title: edited ? 'Upgrade a job to this script' : `Upgrade ${job_label(jobs[0])}`,
    verb: () => (upgrade.tried ? 'Upgrade' : 'Dry run'),
    form: (action) => upgrade.view(action),
    async run(action) {
      const { job, tried, code } = upgrade;
      if (tried?.ddl.length) {
        // The job may have changed since the dry run, and a refused upgrade must leave the catalog as it is.
        const { details: notes = [] } = await action.ask(`jobs/${job.id}/changes`, { ...tried.body, dry_run: true });
        if (!code.consents.accepts_all(notes)) throw new Error('Confirm the changes of state first. Nothing was changed.');
        await code.pack(action, code.given(job.options), { ddl: 'run', continues: true });
      }
      return tried ? action.change(job, { ...tried.body, accept: code.consents.given('accept') }) : upgrade.dry_run(action);
    },
  }, (action) => upgrade.prepare(action));
}
