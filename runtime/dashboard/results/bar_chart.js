// The bar chart. Bars are horizontal so that long labels fit; negative values extend left of the zero line.
import { h } from '../base/base.js';
import { range } from './axis.js';
import { cell_text } from './row_table.js';

/** @param {Rows.Bar[]} bars @param {string[]} names of the values */
export function bar_chart(bars, names) {
  const [low, high] = range([0, ...bars.flatMap(({ values }) => values.map(({ y }) => y ?? 0))]);
  const share = (/** @type {number} */ half) => `${(half / (high / 2 - low / 2 || 1) * 100).toFixed(2)}%`;
  const lines = bars.map(({ label, values }) => values.map(({ y, text }, i) => h('div', { class: i === 0 && 'first' },
    h('span', { title: label }, label === undefined ? names[i] : i === 0 && (cell_text(label) || "''")),
    h('span.track', null, y !== null
      && h('i', { class: `s${i}`, title: names[i], style: { left: share(Math.min(y, 0) / 2 - low / 2), width: share(Math.abs(y) / 2) } })),
    h('b.n', null, cell_text(text)))));
  return [h('div.bar-chart', { style: { '--zero': share(-low / 2) } }, lines),
    names.length > 1 && h('ul.series-key', null, names.map((name, i) => h('li', null, h('i', { class: `s${i}` }), name)))];
}
