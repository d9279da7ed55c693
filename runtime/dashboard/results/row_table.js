// A table of rows, its filter field, and the dialog with one row in full.
import { exact, h, open_dialog, pairs } from '../base/base.js';
import { RECEIVED, json_text, sort_order } from './rows.js';

const LONGEST_CELL = 200;  // characters

/** NULL looks unlike the text 'null'. @param {Rows.Cell} cell */
export const cell_text = (cell) => cell ?? h('i.quiet', null, 'null');

/** @param {Rows.Column[]} columns @param {Rows.Row} row */
function show_row(columns, { record, cells }) {
  if (record !== undefined) open_dialog('Record', () => h('pre.whole-row', { tabindex: 0 }, json_text(record, '')), { wide: true });
  else open_dialog('Row', () => pairs(columns.map(({ name }, i) => [name, cell_text(cells[i])]), 'whole-row'), { wide: true });
}

/** @param {Rows.Cell} cell @param {Rows.Column} column */
const data = (cell, { name, kind }) => (name === RECEIVED ? h('td.quiet', null, cell?.slice(11, 19))
  : h('td', { class: kind === 'number' && 'n' }, cell && cell.length > LONGEST_CELL ? `${cell.slice(0, LONGEST_CELL)}…` : cell_text(cell)));

/**
 * `table` is already sorted; with `set_sort`, headers are clickable. `hold` is called when the user presses or focuses a row.
 * @type {Component<{ table: Rows.Table, page: number, sort?: string, set_sort?: (sort: string) => void, hold?: () => void }>}
 */
export function RowTable() {
  let pages = 1;
  return ({ table, page, sort, set_sort, hold }) => {
    const { columns, rows } = table, [at, way] = sort_order(table, sort), shown = rows.slice(0, pages * page);
    /** @param {Rows.Column} column @param {number} i */
    const head = ({ name, kind }, i) => h('th',
      { class: kind === 'number' && 'n', 'aria-sort': i === at ? (way < 0 ? 'descending' : 'ascending') : undefined },
      set_sort && kind !== 'nested' ? h('button', { onclick: () => set_sort((i === at && way < 0 ? '+' : '-') + name) }, name) : name);
    /** @param {Rows.Row} row */
    const line = (row) => h('tr', { key: row.key, class: row.retracts && 'retracts', onpointerdown: hold,
      onclick: () => getSelection()?.type === 'Range' || show_row(columns, row) },
    h('td', null, h('button', { 'aria-label': 'Show in full', onfocus: hold, onclick: () => getSelection()?.empty() }, '›')),
    row.cells.map((cell, i) => data(cell, columns[i])));
    return [
      h('div.scroll', null,
        h('table.data', null, h('thead', null, h('tr', null, h('td'), columns.map(head))), h('tbody', null, shown.map(line)))),
      rows.length > shown.length && h('p.buttons', null, h('button.small', { onclick: () => { pages *= 3; } }, 'Show more'),
        h('small', null, `${exact(shown.length)} of ${exact(rows.length)}`)),
    ];
  };
}

/** @param {string | undefined} value @param {(text: string) => void} set */
export const filter_box = (value, set) => h('input.filter', { type: 'search', 'aria-label': 'Filter', placeholder: 'Filter: text, a=x, a>5',
  value: value ?? '', oninput: (/** @type {Input} */ { target }) => set(target.value) });
