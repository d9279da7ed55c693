// A script's preview: the server runs it without its sinks, and the page applies the changelog of each output.
import { bullets, count, h, message_of, mount, redraw, request, sleep } from '../base/base.js';
import { Picture } from '../results/picture.js';
import { sql_table } from '../results/rows.js';

const MAX_CHANGES = 10_000;  // of each output, which is the server's limit
const POLL_MS = 400;
/** @type {Record<string, string>} */
const STATUS = { running: 'Running.', finished: 'Finished.', stopped: 'Stopped.', limit: 'Limit reached:', failed: 'Failed:' };

/** Materializes a changelog. An update keeps the position of the row that it replaces. */
class Changelog {
  /** @type {Map<number, Rows.Row | undefined>} */ #rows = new Map();
  /** @type {Map<string, number[]>} */ #keys = new Map();
  /** @type {number | undefined} */ #updated;
  #next = 0;
  changes = 0;
  append_only = true;

  /** @param {string} kind +I, -U, +U or -D @param {Rows.Cell[]} cells */
  apply(kind, cells) {
    ++this.changes;
    this.append_only &&= kind === '+I';
    const text = JSON.stringify(cells), keys = this.#keys.get(text) ?? [];
    const key = kind[0] === '-' ? keys.pop() : (kind === '+U' ? this.#updated : undefined) ?? this.#next++;
    if (key === undefined) return;
    if (kind[0] === '+') keys.push(key);
    this.#rows.set(key, kind[0] === '+' ? { key, cells } : undefined);
    this.#keys.set(text, keys);
    this.#updated = kind === '-U' ? key : undefined;
  }

  rows() { return [...this.#rows.values()].filter((row) => row !== undefined); }
}

/** @typedef {{ name: string, log: Changelog, table?: Rows.Table, settings: Rows.Settings }} Output */

/** @param {Output} output */
function output_card(output) {
  const { name, table, settings, log: { changes, append_only } } = output;
  return table && h('div.card.stack.output', null,
    h('h3', null, name, ' ', h('small', null, count(table.rows.length, 'row'),
      append_only ? table.order === 'newest' && ', newest first' : ` after ${count(changes, 'change')}`,
      changes >= MAX_CHANGES && ', which is the limit')),
    mount(Picture, { table, settings, page: 10, set: (changed) => { output.settings = { ...settings, ...changed }; } }));
}

export class Preview {
  status = 'running';
  message = '';
  /** @type {Api.Message[]} */ errors = [];
  /** @type {Map<number, Output>} */ #outputs = new Map();

  /** @param {{ script: string }} body */
  constructor(body) {
    this.script = body.script;
    this.#run(body).catch((error) => Object.assign(this, { status: 'failed', message: message_of(error) })).finally(redraw);
  }

  stop() {
    if (this.status === 'running') this.status = 'stopped';
  }

  /** @param {object} body */
  async #run(body) {
    let answer = await request('POST', 'sql/previews', { ...body, rows: MAX_CHANGES }, { timeout_ms: 120_000 });
    const path = answer.id && `sql/previews/${answer.id}`;
    while (this.status === 'running') {
      this.#take(answer);
      if (this.status === 'running') await sleep(POLL_MS);
      if (this.status === 'running') answer = await request('POST', path, { from: answer.next });
    }
    if (path) await request('DELETE', path).catch(() => {});  // the server also ends a preview that is not polled
  }

  /** @param {Api.Preview} answer */
  #take({ status, message = '', errors, outputs, rows }) {
    Object.assign(this, { status, message, errors });
    for (const { id, name, columns } of outputs) {
      const output = this.#outputs.get(id) ?? { name, log: new Changelog(), settings: { as: 'table' } }, { log } = output;
      const own = rows.filter((row) => row.output === id);
      this.#outputs.set(id, output);
      for (const { kind, values } of own) log.apply(kind, values);
      if (output.table && own.length === 0 && status !== 'finished') continue;
      // Append-only results are shown newest first until the preview has finished.
      output.table = log.append_only && status !== 'finished' ? sql_table(columns, log.rows().reverse(), 'newest')
        : sql_table(columns, log.rows(), 'given');
    }
    redraw();
  }

  /** @param {string} script as it is in the editor now */
  view(script) {
    return [
      h('div', { role: 'status', class: this.status === 'failed' ? 'note wrong' : 'quiet' }, `${STATUS[this.status]} ${this.message}`,
        bullets(this.errors.map(({ message }) => message)), script !== this.script && ' The script has been edited since.'),
      [...this.#outputs.values()].map(output_card),
    ];
  }
}
