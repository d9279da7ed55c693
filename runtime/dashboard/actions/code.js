// The form that the submit and upgrade dialogs share: the job's code (a bundle or a SQL script) and its options.
import { OWNER, bytes, field, h, labelled, option_fields } from '../base/base.js';
import { Consents } from './consents.js';

/** @typedef {{ script: string, name: string, options: Map<string, string> }} Edited a script with the values of its placeholders */

export class Code {
  name = '';
  bundle = '';
  /** @type {string | undefined} */ script;
  /** @type {Api.Option[]} */ declared = [];
  /** @type {Map<string, string>} the fields of the job's options */ options = new Map();
  /** @type {Map<string, string>} the other fields */ values = new Map();
  consents = new Consents();

  /** @param {Action} action @param {Edited} edited */
  async take_script(action, { script, name, options }) {
    /** @type {Api.Script} */
    const { placeholders } = await action.ask('sql/check', { script });
    Object.assign(this, { script, name, declared: placeholders.map((one) => ({ name: one })) });
    for (const [option, value] of options) if (value && placeholders.includes(option)) this.options.set(option, value);
  }

  /** @param {Action} action @param {File} [file] */
  async #take_file(action, file) {
    Object.assign(this, { script: undefined, bundle: '', name: '', declared: [], consents: new Consents() });
    if (!file) return;
    if (/\.sql$/i.test(file.name)) {
      return this.take_script(action, { script: await file.text(), name: file.name.slice(0, -4), options: new Map() });
    }
    action.say(`Uploading ${bytes(file.size)}…`);
    ({ bundle: this.bundle, job: this.name } = await action.ask('bundles', file));
    this.declared = (await action.ask(`bundles/${this.bundle}/description`)).options;
  }

  /** @param {Action} action @param {string} label @param {string} help */
  file_field(action, label, help) {
    const onchange = (/** @type {Input} */ { target }) => action.start(() => this.#take_file(action, target.files?.[0]));
    return labelled(label, h('input', { type: 'file', accept: '.so,.sql', onchange }), help);
  }

  /** The options that the code declares, and the others that the job has. @param {Record<string, string>} now */
  #all_options(now) {
    return [...this.declared, ...Object.keys(now).filter((name) => !this.declared.some((one) => one.name === name))
      .map((name) => ({ name }))];
  }

  /**
   * Renders the option fields, and `more` in a collapsed section.
   * @param {Record<string, string>} now the job's options @param {Child[]} more
   */
  fields(now, more) {
    return [option_fields(this.#all_options(now).filter(({ name }) => name !== OWNER), this.options),
      h('details', null, h('summary', null, 'More settings'), h('div.stack', null, more,
        field('Additional options', this.values, 'more', { tag: 'textarea', rows: 2, help: 'NAME=VALUE, one per line.' })))];
  }

  /**
   * Returns the entered options. An empty field is omitted, unless the job's current value is empty too.
   * @param {Record<string, string>} now
   */
  given(now) {
    const names = this.#all_options(now).map(({ name }) => name);
    const given = [...this.options].filter(([name, value]) => (value || now[name] === '') && names.includes(name));
    for (const line of (this.values.get('more') ?? '').split('\n').filter((one) => one.trim())) {
      const at = line.indexOf('=');
      if (at < 1) throw new Error('Each line of the additional options must be NAME=VALUE.');
      given.push([line.slice(0, at).trim(), line.slice(at + 1)]);
    }
    return Object.fromEntries(given);
  }

  /** @param {string} name of a field @param {number} [unit] */
  number(name, unit = 1) {
    return this.values.get(name) ? Math.round(Number(this.values.get(name)) * unit) : undefined;
  }

  /**
   * Returns the jobs that the code defines, and its statements that change external catalogs.
   * @param {Action} action @param {Record<string, string>} options @param {{ ddl: 'plan' | 'run', continues: boolean }} mode
   * @returns {Promise<{ jobs: Api.ScriptJob[], ddl: string[] }>}
   */
  async pack(action, options, mode) {
    if (this.script === undefined) return { jobs: [{ name: this.name, bundle: this.bundle || undefined }], ddl: [] };
    /** @type {Api.Script} */
    const { errors, jobs, ddl = [] } = await action.ask('sql/bundles', { script: this.script, name: this.name, options, ...mode });
    const lines = errors.map(({ line, column, message }) => (line ? `Line ${line}, column ${column}: ` : '') + message);
    if (lines.length > 0) throw new Error(lines.join('\n'));
    if (jobs.length === 0 && (ddl.length === 0 || mode.continues)) {
      throw new Error('The script has no INSERT and no materialized view, so it defines no job.');
    }
    return { jobs, ddl };
  }
}
