// Computes a chart's data from a table: default columns, series and bars. This module renders nothing.
import { by_name, number } from '../base/base.js';
import { RECEIVED, measure } from './rows.js';

export const PICTURES = ['table', 'line', 'bar'];
export const FOLDS = ['sum', 'mean', 'last'];
export const GROUPING = /number|time|text/;  // the kinds of column by which rows can be grouped
const MAX_SERIES = 8;  // as many as colours and dashes tell apart
const MAX_BARS = 30;
const IDENTIFIER = /(?:^|_)(?:id|key)$/i;

/** Returns the indexes of the columns of these kinds. @param {Rows.Table} table @param {RegExp} kinds */
export const columns_of = ({ columns }, kinds) => [...columns.keys()].filter((i) => kinds.test(columns[i].kind));

/** @param {Rows.Table} table @param {number} at */
export const is_time = ({ columns }, at) => columns[at]?.kind === 'time';

/**
 * Returns the numeric columns that act as keys: those named like an id, and, in a table without text columns, the first
 * of several numeric columns if it has only a few distinct integers.
 * @param {Rows.Table} table
 */
function key_columns(table) {
  const { columns, rows } = table, numbers = columns_of(table, /number/);
  const values = [...new Set(rows.slice(0, 500).map(({ cells }) => cells[numbers[0]]))];
  const first = numbers.length > 1 && columns_of(table, /text/).length === 0 && values.length <= Math.min(MAX_BARS, rows.length / 2)
    && !values.some((value) => value?.includes('.'));
  return numbers.filter((at, i) => IDENTIFIER.test(columns[at].name) || (i === 0 && first));
}

/**
 * Fills in defaults for settings that are missing or refer to columns that the table lacks.
 * @param {Rows.Table} table @param {Rows.Settings} settings @returns {Rows.Choice}
 */
export function choose_columns(table, settings) {
  const { columns } = table, numbers = columns_of(table, /number/), [time] = columns_of(table, /time/), keys = key_columns(table);
  const [label] = [...columns_of(table, /text/), ...keys], spare = numbers.length > 1 && table.rows.length > 1 ? numbers[0] : -1;
  /** @param {string | undefined} name @param {RegExp} kinds */
  const named = (name, kinds) => (name === '-' ? -1 : columns_of(table, kinds).find((i) => columns[i].name === name));
  const timed = time !== undefined && !(columns[time].name === RECEIVED && label !== undefined);
  const as = PICTURES.find((one) => one === settings.as) ?? (numbers.length === 0 ? 'table' : timed ? 'line' : 'bar');
  const x = (as === 'line' ? named(settings.x, /number|time/) : named(settings.x, GROUPING) ?? label) ?? time ?? spare;
  const by = as === 'line' ? named(settings.by, GROUPING) ?? (label === x ? -1 : label ?? -1) : -1;
  const asked = numbers.filter((i) => settings.y?.split('\n').includes(columns[i].name));
  const free = [...numbers.filter((i) => !keys.includes(i)), ...keys].filter((i) => i !== x && i !== by);
  const y = asked.length > 0 ? asked : (free.length > 0 ? free : numbers).slice(0, x < 0 ? undefined : 1);
  const fold = FOLDS.find((one) => one === settings.fold) ?? (table.order === 'newest' ? 'last' : 'sum');
  return { as, x, y: y.slice(0, MAX_SERIES), by, fold };
}

/** Groups the rows by one column, oldest first; -1 gives one group without a label. @param {Rows.Table} table @param {number} at */
function grouped({ rows, order }, at) {
  /** @type {Map<Rows.Cell | undefined, Rows.Cell[][]>} */
  const groups = new Map();
  for (const { cells } of order === 'newest' ? rows.toReversed() : rows) {
    if (!groups.get(cells[at])?.push(cells)) groups.set(cells[at], [cells]);
  }
  return [...groups];
}

/** @param {{ y: number | null }[]} values */
const largest = (values) => values.reduce((most, { y }) => Math.max(most, Math.abs(y ?? 0)), 0);

/** @param {unknown[]} shown @param {unknown[]} all @param {string} what */
const left_out = (shown, all, what) => all.length > shown.length && `Showing ${what} out of ${number(all.length)}. Filter to see others.`;

/** @param {Rows.Table} table @param {Rows.Choice} choice */
export function lines_of(table, { x, y, by }) {
  const { columns } = table, rows = table.rows.filter(({ cells }) => measure(cells[x], columns[x]) !== null);
  const all = grouped({ ...table, rows }, by).flatMap(([label, members]) => {
    const placed = members.map((cells) => ({ at: Number(measure(cells[x], columns[x])), cells })).sort((a, b) => a.at - b.at);
    const group = by >= 0 && (columns[by].kind === 'number' ? `${columns[by].name}=${label}` : String(label) || "''");
    return y.map((i) => {
      const points = placed.map(({ at, cells }) => ({ x: at, y: measure(cells[i], columns[i]), text: cells[i] }));
      return { name: [group, (by < 0 || y.length > 1) && columns[i].name].filter(Boolean).join(' · '), points, size: largest(points) };
    });
  });
  const series = all.sort((a, b) => b.size - a.size).slice(0, MAX_SERIES).sort((a, b) => by_name(a.name, b.name));
  return { series, notes: [left_out(series, all, `the ${MAX_SERIES} largest series`),
    rows.length < table.rows.length && `Rows without ${columns[x].name} are omitted: ${number(table.rows.length - rows.length)}.`] };
}

/** @param {Rows.Cell[]} cells of a bar's rows @param {Rows.Column} column @param {string} fold */
function folded(cells, column, fold) {
  const last = cells.at(-1) ?? null, known = cells.map((cell) => measure(cell, column)).filter((one) => one !== null);
  if (cells.length === 1 || fold === 'last' || known.length === 0) return { y: measure(last, column), text: last };
  const y = known.reduce((sum, one) => sum + one) / (fold === 'mean' ? known.length : 1);
  return { y, text: Number.isSafeInteger(y) ? String(y) : `≈ ${Number(y.toPrecision(10))}` };
}

/**
 * Bars keep a query's order. Otherwise times come newest first, and the rest largest first.
 * @param {Rows.Table} table @param {Rows.Choice} choice
 */
export function bars_of(table, { x, y, fold }) {
  // A retraction carries the value that was valid until then. It may be the only part of an update that was sampled.
  const groups = grouped(fold === 'last' ? table : { ...table, rows: table.rows.filter(({ retracts }) => !retracts) }, x);
  const all = groups.map(([label, members]) =>
    ({ label, values: y.map((i) => folded(members.map((cells) => cells[i]), table.columns[i], fold)) }));
  const which = table.order === 'given' ? 'first' : is_time(table, x) ? 'newest' : 'largest';
  const time = (/** @type {Rows.Bar} */ { label }) => measure(label ?? null, table.columns[x]) ?? -Number.MAX_VALUE;
  const value = (/** @type {Rows.Bar} */ { values }) => values[0].y ?? -Number.MAX_VALUE;
  if (which !== 'first') all.sort(which === 'newest' ? (a, b) => time(b) - time(a) : (a, b) => largest(b.values) - largest(a.values));
  const bars = all.slice(0, MAX_BARS);
  if (which === 'largest') bars.sort((a, b) => value(b) - value(a) || by_name(a.label ?? '', b.label ?? ''));
  return { bars, folded: groups.some(([, members]) => members.length > 1),
    notes: [left_out(bars, all, `the ${which} ${MAX_BARS} bars`)] };
}
