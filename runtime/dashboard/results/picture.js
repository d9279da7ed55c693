// Rows as a table, a line chart or a bar chart, with the controls that choose among them.
import { capital, checkbox, dropdown, h, labelled, mount, nothing, quiet } from '../base/base.js';
import { bar_chart } from './bar_chart.js';
import { LineChart } from './line_chart.js';
import { FOLDS, GROUPING, PICTURES, bars_of, choose_columns, columns_of, lines_of } from './plot.js';
import { RowTable, filter_box } from './row_table.js';
import { filtered, sorted } from './rows.js';

/**
 * @typedef {{ table: Rows.Table, settings: Rows.Settings, set: (changes: Rows.Settings) => void, page?: number, hold?: () => void }} Props
 * @typedef {{ body: Child, notes?: (string | false)[], folded?: boolean }} Drawing
 */

/** @param {Props} props @param {Rows.Choice} choice @returns {Drawing} */
function draw({ table: all, settings: { find, sort }, set, page = 25, hold }, choice) {
  const table = { ...all, rows: filtered(all, find) }, { columns } = table;
  if (table.rows.length === 0) return { body: nothing(find ? 'No row matches the filter.' : 'There are no rows.') };
  if (choice.as === 'table') {
    const rows = sorted(table, sort);
    return { body: mount(RowTable, { table: { ...table, rows }, page, sort, hold, set_sort: (by) => set({ sort: by }) }) };
  }
  if (choice.y.length === 0) return { body: nothing('A chart needs a numeric column.') };
  if (choice.as === 'bar') {
    const { bars, ...rest } = bars_of(table, choice);
    return { body: bar_chart(bars, choice.y.map((i) => columns[i].name)), ...rest };
  }
  if (choice.x < 0) return { body: nothing('Choose a time or numeric column for the x axis.') };
  const { series, notes } = lines_of(table, choice);
  return { notes, body: series.length > 0 ? mount(LineChart, { series, x: columns[choice.x] }) : nothing('No row can be plotted.') };
}

/** @param {Props} props @param {Rows.Choice} choice @param {Drawing} drawing */
function axes({ table, set }, { as, x, y, by, fold }, { folded }) {
  const name = (/** @type {number} */ i) => table.columns[i]?.name ?? '-';
  /** @param {string} label @param {string} key of the setting @param {string} value @param {(string | string[])[]} choices */
  const list = (label, key, value, choices) => labelled(label, dropdown(choices, (chosen) => set({ [key]: chosen }), { name: key, value }));
  const among = (/** @type {RegExp} */ kinds) => [['-', 'none'], ...columns_of(table, kinds).map(name)], groups = among(GROUPING);
  return h('div.axes', null,
    as === 'line' ? [list('X axis', 'x', name(x), among(/number|time/)), list('Group by', 'by', name(by), groups)]
      : [list('Group by', 'x', name(x), groups), folded && list('Aggregate', 'fold', fold, FOLDS)],
    h('div.buttons', { role: 'group', 'aria-label': 'Values' }, h('small', null, 'Values'), columns_of(table, /number/).map((i) =>
      checkbox(name(i), y.includes(i), (on) => set({ y: (on ? [...y, i] : y.filter((one) => one !== i)).map(name).join('\n') })))));
}

/** Recomputes the chart only when the rows or the settings have changed. @type {Component<Props>} */
export function Picture() {
  /** @type {{ table: Rows.Table, key: string, choice: Rows.Choice } & Drawing | undefined} */
  let last;
  return (props) => {
    const { table, settings, set } = props, key = JSON.stringify(settings);
    if (last?.table !== table || last.key !== key) {
      const choice = choose_columns(table, settings);
      last = { table, key, choice, ...draw(props, choice) };
    }
    const { choice, body, notes = [] } = last;
    return h('div.stack.picture', null,
      h('div.buttons', null, PICTURES.map((as) =>
        h('button', { 'aria-pressed': choice.as === as, onclick: () => set({ as, x: undefined, by: undefined }) }, capital(as))),
      filter_box(settings.find, (find) => set({ find }))),
      choice.as !== 'table' && choice.y.length > 0 && axes(props, choice, last), body, notes.map((note) => note && quiet(note)));
  };
}
