// The line chart of results.
import { NONE, h, sized } from '../base/base.js';
import { number_axis, range, time_axis } from './axis.js';
import { cell_text } from './row_table.js';

const HEIGHT = 320, TOP = 10, BOTTOM = HEIGHT - 26;  // pixels
const DIGIT = 7;  // pixels that a character of a tick takes

/**
 * A NULL leaves a gap, a lone value is a dot, and a pixel's column gets only its extremes.
 * @param {Rows.Point[]} points @param {(x: number) => number} left @param {(y: number) => number} top
 */
function path_of(points, left, top) {
  let path = '', column = NaN, low = 0, high = 0;
  for (const point of points) {
    if (point.y === null) {
      column = NaN;
      continue;
    }
    const x = Math.round(left(point.x)), y = Math.round(top(point.y) * 10) / 10;
    if (x !== column) [path, low, high] = [path + (Number.isNaN(column) ? `M${x} ${y}m-1 0h2` : `L${x} ${y}`), y, y];
    else if (y < low || y > high) [path, low, high] = [`${path}V${y}`, Math.min(low, y), Math.max(high, y)];
    column = x;
  }
  return path;
}

/** @param {Rows.Series[]} series @param {boolean} time @param {number} width */
function lay_out(series, time, width) {
  const points = series.flatMap((one) => one.points);
  const xs = [...new Set(points.map(({ x }) => x))].sort((a, b) => a - b);
  const known = points.map(({ y }) => y).filter((y) => y !== null);
  const [low, high] = known.length > 0 ? range(known) : [0, 1];
  // Zero is part of the axis unless that would flatten the lines.
  const up = number_axis(low === high || Math.min(low / high, high / low) < 0.8 ? range([low, high, 0]) : [low, high], 5);
  const margin = 10 + DIGIT * Math.max(...up.ticks.map(({ text }) => text.length));
  const across = (time ? time_axis : number_axis)(range(xs), Math.max(2, (width - margin) / 90));
  const left = (/** @type {number} */ x) => margin + across.share(x) * (width - margin - 6);
  const top = (/** @type {number} */ y) => BOTTOM - up.share(y) * (BOTTOM - TOP);
  const drawing = [
    up.ticks.map(({ value, text }) => [
      h('path.rule', { class: value === 0 && 'zero', d: `M${margin} ${Math.round(top(value)) + 0.5}H${width}` }),
      h('text', { x: margin - 8, y: top(value) + 4, 'text-anchor': 'end' }, text),
    ]),
    across.ticks.map(({ value, text }) => {
      const half = (text.length * DIGIT) / 2;
      return h('text', { x: Math.max(half, Math.min(left(value), width - half)), y: HEIGHT - 6, 'text-anchor': 'middle' }, text);
    }),
    series.map((one, i) => h('path.series', { class: `s${i}`, d: path_of(one.points, left, top) })),
  ];
  return { series, width, xs, left, top, drawing };
}

/** @param {Rows.Series[]} series @param {(Rows.Point | undefined)[]} points one of each @param {string} at where they are */
const series_key = (series, points, at) => h('ul.series-key', null, h('li.quiet', null, at), series.map(({ name }, i) => h('li', null,
  h('svg', { width: 20, height: 10 }, h('path.series', { class: `s${i}`, d: 'M0 5H20' })), h('span.clamp', { title: name }, name),
  h('b', null, points[i] ? cell_text(points[i].text) : NONE))));

/** The pointer or the arrow keys move a cursor. @type {Component<{ series: Rows.Series[], x: Rows.Column }>} */
export function LineChart() {
  /** @type {ReturnType<typeof lay_out>} */
  let laid;
  /** @type {number | undefined} */
  let cursor;
  /** @param {PointerEvent & { currentTarget: Element }} event */
  const onpointermove = ({ clientX, currentTarget }) => {
    const pixel = clientX - currentTarget.getBoundingClientRect().left, { xs, left } = laid;
    cursor = xs.reduce((near, x) => (Math.abs(left(x) - pixel) < Math.abs(left(near) - pixel) ? x : near));
  };
  /** @param {KeyboardEvent} event */
  const onkeydown = ({ key }) => {
    if (key === 'ArrowLeft') cursor = laid.xs.findLast((x) => x < (cursor ?? Infinity)) ?? laid.xs[0];
    if (key === 'ArrowRight') cursor = laid.xs.find((x) => x > (cursor ?? Infinity));
  };
  const leave = () => { cursor = undefined; };
  return ({ series, x: { name, kind } }) => sized((width) => {
    if (laid?.series !== series || laid.width !== width) laid = lay_out(series, kind === 'time', width);
    const { xs, left, top, drawing } = laid, at = cursor === undefined || cursor < xs[0] ? xs[xs.length - 1] : cursor;
    const points = series.map((one) => one.points.findLast(({ x }) => x <= at));
    return [
      h('svg.line-chart', { width, height: HEIGHT, tabindex: 0, role: 'img', onpointermove, onkeydown, onpointerleave: leave, onblur: leave,
        'aria-label': `Line chart over ${name}; the arrow keys read its values` },
      drawing, at === cursor && h('path.rule.zero', { d: `M${left(at)} ${TOP}V${BOTTOM}` }),
      points.map((point, i) => point && point.y !== null && h('circle', { class: `s${i}`, cx: left(point.x), cy: top(point.y), r: 3.5 }))),
      series_key(series, points,
        `${name} ${kind === 'time' ? new Date(at).toISOString().replace('T', ' ').replace(/(\.000)?Z/, ' UTC') : at}`),
    ];
  });
}
