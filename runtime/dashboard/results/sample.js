// The newest records that a tap has sampled from a stream, as a table whose columns are inferred from the records.
import { Digits, exact, parse_exact, request, watch } from '../base/base.js';
import { RECEIVED, json_text } from './rows.js';

const KEPT = 2000;  // records
const RATE = 20;  // records per second
const POLL_MS = 500;
const MAX_COLUMNS = 100;  // the record dialog shows the rest
const TIME = /^\d{4}-\d\d-\d\d(?:[T ]\d\d:\d\d[\d:.]*Z?)?$/;

/**
 * @typedef {Rows.Column['kind'] | undefined} Kind undefined for null, which fits any
 * @typedef {Omit<Rows.Row, 'cells'> & { received: string, fields: Map<string, { text: Rows.Cell, kind: Kind }> }} Sampled
 */

/** @param {unknown} value @returns {Kind} */
function kind_of(value) {
  if (value === null) return undefined;
  return value instanceof Digits ? 'number' : typeof value === 'object' ? 'nested' : TIME.test(String(value)) ? 'time' : 'text';
}

/** @param {string} line of a tap @param {number} key @param {string} received @returns {Sampled} */
function sampled(line, key, received) {
  const record = parse_exact(line, () => true), fields = new Map();
  for (const [name, value] of record && Object.getPrototypeOf(record) === Object.prototype ? Object.entries(record) : [['value', record]]) {
    const text = value === null || typeof value === 'string' ? value : json_text(value);
    if (name === '$sign') fields.set('±', { text: text === '1' ? '+' : '−', kind: 'nested' });
    else if (name !== '$merged') fields.set(name, { text, kind: kind_of(value) });
  }
  return { key, record, fields, retracts: fields.get('±')?.text === '−', received };
}

/** @param {Sampled[]} records newest first @returns {Rows.Table} */
function table_of(records) {
  /** @type {Map<string, Kind>} */
  const kinds = new Map();
  for (const { fields } of records) {
    for (const [name, { kind }] of fields) {
      const known = kinds.get(name);
      if (kinds.has(name) || kinds.size < MAX_COLUMNS) kinds.set(name, known && kind && known !== kind ? 'text' : known ?? kind);
    }
  }
  const names = [...kinds.keys()];
  return {
    order: 'newest',
    columns: [...names.map((name) => ({ name, kind: kinds.get(name) ?? 'text' })), { name: RECEIVED, kind: 'time' }],
    rows: records.map(({ fields, received, ...row }) =>
      ({ ...row, cells: [...names.map((name) => fields.get(name)?.text ?? null), received] })),
  };
}

export class Sample {
  /** @type {Sampled[]} */ #records = [];
  #seen = 0;
  #rate = RATE;
  table = table_of([]);

  /** @param {string} stream */
  constructor(stream) { this.stream = stream; }

  /** Keeps the tap open as long as every render calls this. @param {number} job @param {number} [rate] records per second */
  follow(job, rate = RATE) {
    this.#rate = rate;
    /** @param {number | undefined} from @param {AbortSignal} signal @returns {Promise<number>} */
    const load = async (from, signal) => {
      /** @type {{ rows: string[], next: number }} */
      const { rows, next } = await request('POST', `jobs/${job}/tap`, { stream: this.stream, rate, from }, { signal });
      // Spread the arrival times over the poll interval. Identical times would plot as a vertical line.
      const now = Date.now(), fresh = rows.slice(-KEPT).map((line, i, { length }) =>
        sampled(line, ++this.#seen, new Date(now - POLL_MS * (1 - (i + 1) / length)).toISOString()));
      if (fresh.length === 0) return next;
      this.#records = [...fresh.reverse(), ...this.#records].slice(0, KEPT);
      this.table = table_of(this.#records);
      return next;
    };
    return watch(`tap ${job} ${this.stream}`, { every_ms: POLL_MS, quiet: true, load });
  }

  /** Describes the sample and what it omits. */
  notes() {
    const { length } = this.#records, columns = this.#records[0]?.fields.size;
    return [`A sample of up to ${this.#rate} records per second`, length > 0 ? `: the last ${exact(length)}.` : '.',
      columns > MAX_COLUMNS && ` Showing ${MAX_COLUMNS} of ${exact(columns)} columns; open a row to see all.`];
  }
}
