// Reads materialized views, and runs the user's queries over them.
import { field, go, h, link, message_of, place, request, watch } from '../base/base.js';
import { choose_columns, is_time } from './plot.js';
import { kind_of, measure, parse_filter, sort_order, sql_table } from './rows.js';

const MAX_ROWS = 5000;  // of a view, per response

/** @typedef {{ table: Rows.Table, answer: Api.Query, large?: boolean, cut?: string }} Read `cut` says which rows these are */

/** @param {string} name */
export const quoted = (name) => `\`${name.replaceAll('`', '``')}\``;

/** @param {string} sql @param {AbortSignal} [signal] @returns {Promise<Api.Query>} */
function query(sql, signal) {
  // The text may come from a link. After a leading semicolon, the server accepts only a query, and no statement on the catalog.
  const text = /^\s*(select|with)\s/i.test(sql) ? sql : `;${sql}`;
  return request('POST', 'query', { sql: text, live: Boolean(place().query.live) }, { signal, timeout_ms: 20_000 });
}

/** Polls the list of materialized views. Each row holds a view's name and its job's id. @returns {Watched<Api.Query>} */
export const watch_views = () => watch('views', { every_ms: 3000, quiet: true, load: (_, signal) => query('SHOW VIEWS', signal) });

/** @param {Api.Query} answer @param {Rows.Table['order']} order @param {number} [most] rows */
const table_of = ({ columns, rows }, order, most) => sql_table(columns, rows.slice(0, most).map((cells) => ({ cells })), order);

/** @param {string} sql @param {AbortSignal} signal @returns {Promise<Read>} */
export async function read_query(sql, signal) {
  const answer = await query(sql, signal);
  return { answer, table: table_of(answer, /\border\s+by\b/i.test(sql) ? 'given' : 'none') };
}

/** Translates a filter into SQL with the meaning of filtered(). @param {Api.SqlColumn[]} columns @param {string} filter */
function condition_of(columns, filter) {
  const { text, at, sign, value } = parse_filter(columns, filter);
  const literal = (/** @type {string} */ one) => `'${one.replaceAll("'", "''").replaceAll('${', () => "$' || '{")}'`;
  const shown = (/** @type {Api.SqlColumn} */ one) => `LOWER(CAST(${quoted(one.name)} AS STRING))`;
  if (at < 0) return text ? columns.map((one) => `INSTR(${shown(one)}, ${literal(text)}) > 0`).join(' OR ') : 'TRUE';
  const { name, type } = columns[at], kind = kind_of(type), column = quoted(name);
  if (value === 'null') return `${column} IS ${sign === '=' ? '' : 'NOT '}NULL`;
  const time = kind === 'time' ? measure(value.toUpperCase(), { name, kind }) : null;
  let [left, right] = [shown(columns[at]), literal(value)];
  if (kind === 'number' && /^-?\d+(?:\.\d+)?(?:e-?\d+)?$/.test(value)) {
    [left, right] = [column, type.startsWith('FLOAT') ? `CAST(${value} AS FLOAT)` : value];
  } else if (time !== null) {
    [left, right] = [`CAST(${column} AS TIMESTAMP(3))`, `TIMESTAMP '${new Date(time).toISOString().slice(0, -1).replace('T', ' ')}'`];
  }
  return `${left} ${sign === '!=' ? 'IS DISTINCT FROM' : sign} (${right})`;
}

/**
 * Reads a view. If it has too many rows, reads those that match the filter and come first in the current chart or table.
 * @param {string} from @param {Read | undefined} previous @param {AbortSignal} signal @returns {Promise<Read>}
 */
export async function read_view(from, previous, signal) {
  const select = (clauses = '') => query(`SELECT * FROM ${from} ${clauses} LIMIT ${MAX_ROWS + 1}`, signal);
  const first = previous?.large ? previous.answer : await select();
  if (!previous?.large && first.rows.length <= MAX_ROWS) return { answer: first, table: table_of(first, 'none') };
  const settings = place().query, sample = previous?.table ?? table_of(first, 'none'), { as, x, y } = choose_columns(sample, settings);
  const [at, way] = as === 'table' ? sort_order(sample, settings.sort) : [as === 'line' || is_time(sample, x) ? x : y[0], -1];
  const name = first.columns[at]?.name, order = name ? `ORDER BY ${quoted(name)} ${way < 0 ? 'DESC' : 'ASC'} NULLS LAST` : '';
  const answer = await select(`WHERE ${condition_of(first.columns, settings.find ?? '')} ${order}`);
  const which = name ? `have the ${way < 0 ? 'highest' : 'lowest'} ${name}` : 'are an arbitrary subset';
  const rest = as === 'bar' ? 'Sums and means cover only these rows; use GROUP BY to cover all.' : 'Use a filter or a query to see others.';
  const cut = answer.rows.length > MAX_ROWS ? `The view has more rows; these ${which}. ${rest}` : undefined;
  return { answer, cut, large: Boolean(cut || settings.find), table: table_of(answer, 'none', MAX_ROWS) };
}

/** Opens with the query `first`. Only a query that succeeds is put in the URL, so a pasted script never is. @type {Component<string>} */
export function QueryBox(first) {
  const values = new Map([['query', first]]);
  let error = '';
  /** @param {Event} event */
  const onsubmit = async (event) => {
    event.preventDefault();
    const sql = values.get('query') ?? '';
    error = await query(sql).then(() => '', message_of);
    if (!error && place().path[0] === 'results') go(link(['results'], { query: sql, live: place().query.live }));
  };
  const onkeydown = (/** @type {KeyboardEvent} */ event) => event.key === 'Enter' && (event.ctrlKey || event.metaKey) && onsubmit(event);
  return () => h('form.stack.query', { onsubmit },
    field('Query the views with SELECT', values, 'query', { tag: 'textarea', rows: 3, required: true, onkeydown }),
    error && h('pre.note.wrong', { role: 'alert' }, error), h('div', null, h('button.primary', null, 'Run query')));
}
