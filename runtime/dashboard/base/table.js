// A table of jobs, tasks or nodes, with pagination and sortable columns.
import { h, mount } from './dom.js';
import { NONE, exact } from './units.js';

/**
 * @template R @typedef {object} Column
 * @property {string} title
 * @property {(row: R) => Child} [cell] a column that is empty in every row is hidden
 * @property {(row: R) => number | undefined} [value] makes it sortable, largest first
 * @property {(value: number | undefined) => string} [format] replaces `cell`: formats `value` as a number
 * @property {string} [class] `n` for numbers, `wrap` for prose; `roomy` hides it on phones, and `ample` also on tablets
 */
/** @template R @typedef {{ columns: Column<R>[], rows: R[], key?: (row: R) => unknown, per_page?: number, name?: string }} TableProps */

/** @param {Column<any>} column */
const with_cell = (column) => ({ cell: (/** @type {unknown} */ row) => column.format?.(column.value?.(row)), ...column,
  class: column.format ? `n ${column.class ?? ''}` : column.class });

/** @type {Component<TableProps<any>>} */
function Table() {
  let page = 0, sorted_by = '';
  /** @param {Column<any>} column */
  const head = ({ title, value, class: kind }) => {
    const onclick = () => { [page, sorted_by] = [0, sorted_by === title ? '' : title]; };
    return h('th', { key: title, class: kind, 'aria-sort': value && title === sorted_by ? 'descending' : undefined },
      value ? h('button', { onclick }, title) : title);
  };
  return ({ columns, rows, key, per_page = 100, name }) => {
    const order = columns.find(({ title }) => title === sorted_by)?.value, pages = Math.ceil(rows.length / per_page);
    const sorted = order ? [...rows].sort((a, b) => (order(b) ?? -1) - (order(a) ?? -1)) : rows;
    const used = columns.map(with_cell).filter(({ cell }) => rows.some((row) => (cell(row) || NONE) !== NONE));
    page = Math.max(0, Math.min(page, pages - 1));
    const first = page * per_page, shown = sorted.slice(first, first + per_page);
    /** @param {string} word @param {number} step */
    const turn = (word, step) => h('button.small', { onclick: () => { page = (page + step + pages) % pages; } }, word);
    return [
      h('div.scroll', null, h('table', { class: name }, h('thead', null, h('tr', null, used.map(head))),
        h('tbody', null, shown.map((row) => h('tr', { key: key?.(row) },
          used.map((column, i) => h(i ? 'td' : 'th', { key: column.title, class: column.class }, column.cell(row)))))))),
      pages > 1 && h('p.buttons.more', null, turn('Previous', -1), turn('Next', 1),
        h('small', null, `${first + 1} to ${first + shown.length} of ${exact(rows.length)}`)),
    ];
  };
}

/** A paginated table. The first column holds the row headers. @template R @param {TableProps<R>} props */
export const table = (props) => mount(Table, props, props.name);
