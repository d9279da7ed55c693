// A common representation for rows of views, previews and streams, with filtering and sorting. No value is rounded.
import { Digits } from '../base/base.js';

export const RECEIVED = 'received (UTC)';
const DECIMAL = /^-?\d+(?:\.\d+)?$/;

/** @param {string} type of SQL @returns {Rows.Column['kind']} */
export function kind_of(type) {
  if (/^(?:ROW|ARRAY|MAP|MULTISET)/.test(type)) return 'nested';
  if (/^(?:(?:TINY|SMALL|BIG)?INT\b|DECIMAL|FLOAT|DOUBLE)/.test(type)) return 'number';
  return /^(?:TIMESTAMP|DATE)/.test(type) ? 'time' : 'text';
}

/** @param {Api.SqlColumn[]} columns @param {Rows.Row[]} rows @param {Rows.Table['order']} order @returns {Rows.Table} */
export const sql_table = (columns, rows, order) => ({ rows, order, columns: columns.map(({ name, type }, i) =>
  ({ name: columns.findIndex((one) => one.name === name) < i ? `${name} (${i + 1})` : name, kind: kind_of(type) })) });

/**
 * Serializes a result of parse_exact(), on one line unless it has an `indent`.
 * @param {unknown} value @param {string} [indent] @returns {string}
 */
export function json_text(value, indent) {
  if (value instanceof Digits) return value.text;
  if (value === null || typeof value !== 'object') return JSON.stringify(value);
  const list = Array.isArray(value);
  const inner = indent === undefined ? indent : `${indent}  `;
  const parts = Object.entries(value).map(([name, one]) => (list ? '' : `${JSON.stringify(name)}: `) + json_text(one, inner));
  const text = inner && parts.length > 0 ? `\n${inner}${parts.join(`,\n${inner}`)}\n${indent}` : parts.join(', ');
  return list ? `[${text}]` : `{${text}}`;
}

/**
 * Returns a cell's position on an axis, or null if it has none. A time without a zone is UTC.
 * @param {Rows.Cell} cell @param {Rows.Column} column
 */
export function measure(cell, { kind }) {
  if (!cell) return null;
  const value = kind === 'time' ? Date.parse(cell.replace(' ', 'T') + (/:.*\d$/.test(cell) ? 'Z' : '')) : Number(cell);
  return Number.isFinite(value) ? value : null;
}

/** Compares exactly, even if the nearest doubles are equal. @param {string} a @param {string} b @param {Rows.Column} column */
function compare(a, b, column) {
  const near = column.kind === 'number' ? Number(a) - Number(b)
    : column.kind === 'time' ? (measure(a, column) ?? NaN) - (measure(b, column) ?? NaN) : NaN;
  if (Number.isNaN(near)) return a < b ? -1 : Number(a > b);
  if (near || !DECIMAL.test(a) || !DECIMAL.test(b)) return near;
  const [x, y] = [a, b].map((text) => text.split('.')).map(([whole, part = '']) => BigInt(whole + part.padEnd(a.length + b.length, '0')));
  return Number(x - y);
}

/** `at` is the column of a condition, or -1 for a text search. @param {{ name: string }[]} columns @param {string} filter */
export function parse_filter(columns, filter) {
  const text = filter.trim().toLowerCase();
  const [, name, sign, value] = /^(.+?)\s*(!=|<=|>=|[=<>])\s*(.+)$/.exec(text) ?? [];
  return { text, sign, value, at: columns.findIndex((column) => column.name.toLowerCase() === name) };
}

/**
 * Returns the rows that contain a text, or meet a condition such as `shop=Cork`, `amount>=100` or `note=null`.
 * @param {Rows.Table} table @param {string} [filter]
 */
export function filtered({ columns, rows }, filter = '') {
  const { text, at, sign, value } = parse_filter(columns, filter);
  if (at < 0) return text ? rows.filter(({ cells }) => cells.some((cell) => cell?.toLowerCase().includes(text))) : rows;
  return rows.filter(({ cells: { [at]: cell } }) => {
    if (cell === null || value === 'null') return sign === (cell === null && value === 'null' ? '=' : '!=');
    const time = columns[at].kind === 'time';
    const order = compare(time ? cell : cell.toLowerCase(), time ? value.toUpperCase() : value, columns[at]);
    return sign === '!=' ? order !== 0 : sign.includes(order < 0 ? '<' : order > 0 ? '>' : '=');
  });
}

/**
 * The column to sort by, and 1 or -1. `sort` is + or - and a name.
 * @param {Rows.Table} table @param {string} [sort] @returns {[number, number]}
 */
export function sort_order({ columns, order }, sort = '') {
  const asked = columns.findIndex(({ name }) => name === sort.slice(1));
  const time = columns.findIndex(({ kind }) => kind === 'time');
  if (asked >= 0 || order !== 'none') return [asked, sort[0] === '-' ? -1 : 1];
  return time >= 0 ? [time, -1] : [columns.findIndex(({ kind }) => kind !== 'nested'), 1];
}

/** NULL comes last either way. @param {Rows.Table} table @param {string} [sort] */
export function sorted(table, sort) {
  const [at, way] = sort_order(table, sort);
  return at < 0 ? table.rows : table.rows.toSorted(({ cells: { [at]: a } }, { cells: { [at]: b } }) =>
    (a === null || b === null ? Number(a === null) - Number(b === null) : way * compare(a, b, table.columns[at])));
}
