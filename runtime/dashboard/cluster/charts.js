// A job's history: one metric per row on a common time axis, with its events marked through all rows.
import { bytes, clock, count, dropdown, h, mount, percent, place, quiet, rate, set_query, sized, span } from '../base/base.js';
import { SHARES, own_share, swatch } from '../graph/shares.js';
import { round_up, time_axis } from '../results/axis.js';
import { curve } from './curve.js';
import { diagnosis } from './health.js';
import { end_of, length_of, watch_history } from './history.js';

/**
 * @typedef {ReturnType<typeof window_of>} Shown
 * @typedef {{ at_ms: number, wrong: boolean, events: Api.Event[] }} Mark
 * @typedef {object} Row
 * @property {string} title
 * @property {Record<string, string>} series labels by series name
 * @property {(value?: number | null) => string} format
 * @property {number} least the minimum height of the axis, so that noise near zero stays small
 * @property {number} [noise] the row is left out while no value is above this
 */

const MINUTE = 60e3;
const FEW_EVENTS = 6;

/** @type {Row[]} */
const ROWS = [
  { title: 'Throughput', series: { read_per_s: 'in', written_per_s: 'out' }, format: rate, least: 1 },
  { title: 'Lag', series: { lag_s: '' }, format: (seconds) => span(seconds && seconds * 1000), least: 5, noise: 0.5 },
  { title: 'Backlog', series: { lag_records: '' }, format: (n) => count(n && Math.round(n), 'rec', 'rec'), least: 10, noise: 10 },
  { title: 'Latency', series: { latency_p50_ms: 'p50', latency_p99_ms: 'p99' }, format: span, least: 10 },
  { title: 'Late records', series: { late_per_s: '' }, format: rate, least: 1, noise: 0 },
  { title: 'State', series: { state_bytes: '' }, format: bytes, least: 1000, noise: 0 },
  { title: 'Memory', series: { memory_bytes: '' }, format: bytes, least: 1000 },
  { title: 'Checkpoint duration', series: { checkpoint_ms: '' }, format: span, least: 10 },
];

/**
 * Returns the time window: the last `minutes`, or a younger job's lifetime but at least a minute. `plots` caches the paths.
 * @param {Api.History} history @param {number} minutes @param {number} end
 */
function window_of(history, minutes, end) {
  const { from_ms, step_ms, events } = history;
  const from = Math.max(end - minutes * MINUTE, Math.min(from_ms, events[0]?.at_ms ?? end));
  const to = Math.max(end, from + MINUTE), start = (from - from_ms) / step_ms;
  const box = { viewBox: `${start} 0 ${(to - from) / step_ms} 100`, preserveAspectRatio: 'none', 'aria-hidden': true };
  const left = (/** @type {number} */ ms) => ({ left: `${((ms - from) / (to - from) * 100).toFixed(2)}%` });
  return { history, minutes, end, from, to, left, box, first: Math.max(0, Math.ceil(start)), plots: new Map() };
}

/** @param {Child} title @param {Child} values @param {Child} plot @param {string} top */
const row = (title, values, plot, top) => h('div.row', null,
  h('div.says', null, h('span', null, title), values), h('div.plot', null, plot), h('small', null, top));

/** @param {Row} one @param {Shown} shown @param {number} at index of the step whose values are displayed */
function line_row({ title, series: labels, format, least, noise = -1 }, { history: { series }, first, box, plots }, at) {
  const names = Object.keys(labels).filter((name) => series[name]);
  if (!plots.has(title)) {
    const most = Math.max(0, ...names.flatMap((name) => series[name].slice(first).map(Number)));
    const top = round_up(Math.max(least, most), [1, 1.5, 2, 3, 4, 5, 6, 8]);
    const curves = names.map((name) => curve(series[name], top, first));
    plots.set(title, names.length > 0 && most > noise && [
      h('svg', box, h('path.under', { d: curves[0].area }), curves.map(({ line }, i) => h('path.line', { d: line, class: i && 'second' }))),
      format(top),
    ]);
  }
  const plot = plots.get(title), values = names.map((name, i) => h('b', null,
    labels[name] && [h('i.stroke', { class: i && 'second' }), h('small', null, labels[name]), ' '], format(series[name][at])));
  return plot && row(title, values, plot[0], plot[1]);
}

/** The time breakdown of one vertex. @param {Api.Flow} plan @param {Api.Vertex} vertex @param {Shown} shown @param {number} at */
function time_row(plan, vertex, { history: { series }, first, box, plots }, at) {
  if (!plots.has('time')) {
    /** @type {(number | null)[]} */
    let sums = series.busy?.map((busy) => (busy === null ? null : 0)) ?? [];
    plots.set('time', SHARES.map(([key]) => {
      sums = sums.map((sum, i) => (sum === null ? null : sum + (series[key]?.[i] ?? 0)));
      return h('path', { d: curve(sums, 1, first).area, style: { fill: `var(--${key})` } });
    }).reverse());
  }
  const choice = dropdown(plan.vertices.map(({ id, name }) => [id, name]), (id) => set_query({ vertex: id }),
    { 'aria-label': 'Vertex', value: vertex.id });
  const largest = SHARES.map(([key, name]) => ({ key, name, share: series[key]?.[at] ?? 0 })).filter(({ share }) => share >= 0.005)
    .sort((a, b) => b.share - a.share).slice(0, 2)
    .map(({ key, name, share }) => h('b', null, swatch(key), h('small', null, name), ' ', percent(share)));
  return row(['Time in', choice], largest, h('svg', box, plots.get('time')), percent(1));
}

/** @param {Shown} shown @param {number} ms_per_pixel */
function axis({ from, to, left }, ms_per_pixel) {
  const margin = 28 * ms_per_pixel, { ticks } = time_axis([from + margin, to - margin], (to - from) / ms_per_pixel / 90);
  return h('div.axis', null, ticks.map(({ value, text }) => h('time', { style: left(value) }, text)));
}

/** Events that would overlap share a number. @param {Api.History} history @param {number} from @param {number} ms_per_pixel */
function marks_of(history, from, ms_per_pixel) {
  /** @type {Mark[]} */
  const marks = [];
  for (const event of history.events.filter(({ at_ms }) => at_ms >= from)) {
    if (event.at_ms - (marks.at(-1)?.at_ms ?? -Infinity) > 22 * ms_per_pixel) marks.push({ at_ms: event.at_ms, wrong: false, events: [] });
    const mark = marks[marks.length - 1];
    mark.events.push(event);
    mark.wrong ||= event.kind === 'restart' || event.kind === 'node';
  }
  return marks;
}

/** @param {Mark} mark @param {number} index */
const pin = ({ wrong }, index) => h('i.pin', { class: wrong && 'alert' }, index + 1);

/** @type {Component<{ marks: Mark[], now: number }>} */
function Events() {
  let all = false;
  return ({ marks, now }) => {
    const lines = marks.flatMap((mark, i) => mark.events.map(({ at_ms, text }) => h('li', null,
      pin(mark, i), h('time', null, clock(at_ms, now)), diagnosis(text)))).reverse();
    const toggle = h('button.small.more', { onclick: () => { all = !all; } }, all ? 'Show fewer' : `Show all ${lines.length} events`);
    return [h('ol.events', null, lines.slice(0, all ? undefined : FEW_EVENTS)), lines.length > FEW_EVENTS && toggle];
  };
}

/**
 * Returns the props that let the user pick a time with the pointer or the keyboard.
 * @param {Shown} shown @param {number} time @param {(ms?: number) => void} pick
 */
function slider({ history: { step_ms }, from, to, end }, time, pick) {
  const stride = Math.max(step_ms, (to - from) / 60), leave = () => pick();
  /** @param {number} ms */
  const snap = (ms) => pick(Math.min(Math.floor(end / step_ms), Math.max(Math.ceil(from / step_ms), Math.round(ms / step_ms))) * step_ms);
  /** @param {PointerEvent & { currentTarget: Element }} event */
  const point = ({ currentTarget, clientX }) => {
    const { x, width } = currentTarget.getBoundingClientRect();
    snap(from + (to - from) * (clientX - x) / width);
  };
  /** @param {KeyboardEvent} event */
  const onkeydown = (event) => {
    const wanted = { ArrowLeft: time - stride, ArrowRight: time + stride, Home: from, End: end }[event.key];
    if (wanted === undefined) return;
    event.preventDefault();
    snap(wanted);
  };
  return {
    tabindex: 0, role: 'slider', 'aria-label': 'Time cursor', 'aria-valuemin': from, 'aria-valuemax': end,
    'aria-valuenow': time, 'aria-valuetext': clock(time), onpointermove: point, onpointerdown: point, onmouseleave: leave, onblur: leave,
    onkeydown,
  };
}

/** @param {Shown} shown */
const heading = ({ minutes, from, end }) => h('header', null,
  h('h2', null, 'History'), quiet(`${span(end - from)}, in UTC`),
  h('p.buttons', null, [5, 15, 60].map((one) => h('button.small', {
    'aria-pressed': one === minutes, onclick: () => set_query({ minutes: one < 60 ? one : undefined }),
  }, `${one} min`))));

/** @type {Component<{ job: Api.Job, plan: Api.Flow, now: number }>} */
export function Charts() {
  /** @type {{ picked?: number, followed?: number, shown?: Shown }} the cursor's time, the vertex shown by default, the last window */
  const state = {};
  return ({ job, plan, now }) => {
    const { query } = place(), { vertices } = plan, minutes = [5, 15].find((one) => String(one) === query.minutes) ?? 60;
    state.followed = job.health?.vertex ?? state.followed ?? [...vertices].sort((a, b) => own_share(b.time) - own_share(a.time))[0]?.id;
    const vertex = [Number(query.vertex), state.followed, 0].map((wanted) => vertices.find(({ id }) => id === wanted)).find(Boolean);
    const history = watch_history(job.id, vertex) ?? state.shown?.history;
    if (!history) return undefined;
    if (length_of(history) === 0) {
      const marks = marks_of(history, 0, 0);
      return marks.length > 0 && h('section', null, h('h2', null, 'History'), mount(Events, { marks, now }));
    }
    // The axis ends at the newest sample. If samples have stopped arriving, it continues and shows a gap.
    const latest = job.ended_ms ?? now, newest = latest - end_of(history) > 3 * history.step_ms ? latest : end_of(history);
    const end = Math.max(newest, history.events.at(-1)?.at_ms ?? 0), old = state.shown;
    const shown = old?.history === history && old.minutes === minutes && old.end === end ? old : window_of(history, minutes, end);
    state.shown = shown;
    const time = state.picked ?? newest, at = Math.round((time - history.from_ms) / history.step_ms);
    return h('section.history', null, heading(shown), sized((width) => {
      const ms_per_pixel = (shown.to - shown.from) / (width > 620 ? width - 300 : width);
      const marks = marks_of(history, shown.from, ms_per_pixel);
      const [throughput, ...others] = ROWS.map((one) => line_row(one, shown, at));
      const over = h('div.over', slider(shown, time, (ms) => { state.picked = ms; }),
        marks.map((mark, i) => h('span.event', { style: shown.left(mark.at_ms), title: mark.events[0].text }, pin(mark, i))),
        state.picked !== undefined && h('span.cursor', { style: { '--at': shown.left(time).left } }, h('time', null, clock(time))));
      return [h('div.rows', null, throughput, vertex && time_row(plan, vertex, shown, at), others, over, axis(shown, ms_per_pixel)),
        mount(Events, { marks, now })];
    }));
  };
}
