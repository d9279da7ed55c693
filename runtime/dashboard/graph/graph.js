// A job's plan as a graph. Each edge is filled in proportion to its backpressure, so full edges lead to the bottleneck. Data flows
// to the right, or down on a narrow screen.
import { byte_rate, count, h, mount, per_second, percent, rate, sized } from '../base/base.js';
import { layout } from './layout.js';
import { mostly, time_bar } from './shares.js';

/**
 * @typedef {object} GraphProps
 * @property {Api.Flow} plan with or without metrics
 * @property {Api.Health} [health] marks its vertex
 * @property {string} [chosen] an operator
 * @property {(operator: string) => void} [choose] without it nothing can be clicked
 */

const MAX_ROWS = 5;  // of operators in a box
const ROW = 22;
const MARGIN = { top: 24, side: 3 };  // room for the mark and for focus rings
const MIN_SCALE = 0.78;  // the smallest scale that is still readable
const FULL = 0.05;  // an edge's label shows its backpressure from this ratio on

/**
 * The operators that a box lists: the first ones, the last one and the diagnosed one.
 * @param {Api.Vertex} vertex @param {string} [culprit]
 */
function listed({ operators, name }, culprit) {
  if (operators.length <= MAX_ROWS) return operators.length > 0 ? operators : [{ name, kind: 'operator' }];
  const middle = operators.slice(2, -1);
  return [operators[0], operators[1], middle.find((one) => one.name === culprit) ?? middle[0], operators[operators.length - 1]];
}

/** @param {Api.Flow} plan @param {number} width @param {boolean} timed whether boxes have room for shares of time */
function measure({ vertices, edges }, width, timed) {
  const index = new Map(vertices.map(({ id }, i) => [id, i]));
  const links = edges.map(({ from, to }) => ({ from: index.get(from) ?? 0, to: index.get(to) ?? 0 }));
  const heights = vertices.map(({ operators }) => Math.min(MAX_ROWS, operators.length || 1) * ROW + (timed ? 50 : 36));
  const room = width - 2 * MARGIN.side;
  const right = layout(heights.map((across) => ({ along: 156, across })), links,
    { label: { along: 54, before: 26, after: 26 }, gap: 30, room, stretch: 160 });
  if (width >= 640 || right.along <= room) return { ...right, down: false, width: right.along, height: right.across };
  /** @param {number} across */
  const downward = (across) => layout(heights.map((along) => ({ along, across })), links,
    { label: { along: 34, before: 10, after: 72 }, gap: 12, room: 0, stretch: 0 });
  const down = [250, 200, 170, 160].map(downward).find((one) => one.across <= room) ?? downward(150);
  return { ...down, down: true, width: down.across, height: down.along };
}

/** @param {[number, number][]} points @param {boolean} down */
function path(points, down) {
  /** @param {number} u @param {number} v */
  const at = (u, v) => (down ? [v, u] : [u, v]).map((one) => one.toFixed(1)).join(' ');
  return points.map(([u, v], i) => {
    const [from_u, from_v] = points[i - 1] ?? [u, v], middle = (from_u + u) / 2 + (from_u === u && from_v !== v ? 16 : 0);
    return i ? `C${at(middle, from_v)} ${at(middle, v)} ${at(u, v)}` : `M${at(u, v)}`;
  }).join('');
}

/** SQL names a step OUTPUT/STEP. If space is short, the repeated OUTPUT is truncated first. @param {string} name */
function operator_name(name) {
  const at = name.indexOf('/') + 1;
  return h('b', null, at > 0 && h('span.scope', null, name.slice(0, at)), h('span', null, name.slice(at)));
}

/** @param {Api.Vertex} vertex @param {GraphProps} props @param {Record<string, string>} style */
function vertex_box(vertex, { health, chosen, choose }, style) {
  const marked = health?.vertex === vertex.id, wrong = marked && health.cause !== undefined, time = vertex.worst?.time ?? vertex.time;
  const shown = listed(vertex, health?.operator_name), hidden = vertex.operators.filter((one) => !shown.includes(one));
  const rows = shown.map(({ name, kind, time: share }) => h(choose ? 'button.operator' : 'span.operator', {
    class: wrong && (name === health.operator_name || shown.length === 1) && 'wrong', title: `${name} (${kind})`,
    'aria-pressed': choose && chosen === name, onclick: choose && (() => choose(name)),
  }, operator_name(name), shown.length > 1 && share !== undefined && share >= 0.05 && h('small', null, percent(share))));
  const more = h('small.operator', { title: hidden.map(({ name }) => name).join(', ') }, `${hidden.length} more`);
  if (hidden.length > 0) rows.splice(-1, 0, more);
  const caption = time ? `${vertex.worst ? 'worst task ' : ''}${mostly(time, wrong || Boolean(vertex.worst))}`
    : count(vertex.parallelism, 'task');
  return h('div.vertex', { key: vertex.id, class: wrong ? 'cause' : marked && 'paces', style, role: 'group', 'aria-label': vertex.name },
    marked && health.mark && h('span.mark', null, health.mark),
    h('div', { class: shown.length > 1 && 'chain' }, rows),
    time && h('p', null, time_bar(time), h('small', { title: count(vertex.parallelism, 'task') }, `×${vertex.parallelism}`)),
    h('small', { title: caption }, caption));
}

/** @param {Api.Edge} edge @param {boolean} back @param {GraphProps} props @param {Record<string, string>} style */
function edge_label({ from, stream, routing, records_per_s, bytes_per_s, backpressure = 0 }, back, { plan, chosen, choose }, style) {
  const name = stream ?? plan.vertices.find(({ id }) => id === from)?.operators.at(-1)?.name ?? '', known = records_per_s !== undefined;
  const metrics = known ? `, ${rate(records_per_s)}, ${byte_rate(bytes_per_s)}, backpressure ${percent(backpressure)}` : '';
  const title = `${name}: ${routing}${metrics}`;
  return h(choose ? 'button.rate' : 'span.rate',
    { style, title, 'aria-label': choose && title, 'aria-pressed': choose && chosen === name, onclick: choose && (() => choose(name)) },
    h('b', null, known && `${per_second(records_per_s)}/s`),
    h('small', null, back && '↩ ', backpressure >= FULL ? `${percent(backpressure)} full` : routing));
}

/** @type {Component<GraphProps>} */
function Graph() {
  let whole = false, shape = '', centred = '';
  /** @type {ReturnType<typeof measure>} */
  let placed;
  /** Scrolls to the marked vertex, once. @param {HTMLElement} box */
  const centre = (box) => {
    const marked = box.querySelector('.cause, .paces'), now = `${whole} ${marked?.ariaLabel}`;
    if (!marked || centred === now) return;
    centred = now;
    const inner = marked.getBoundingClientRect(), outer = box.getBoundingClientRect();
    box.scrollBy(inner.x - outer.x + (inner.width - outer.width) / 2, inner.y - outer.y + (inner.height - outer.height) / 2);
  };
  return (props) => sized((width) => {
    const { plan, chosen } = props, timed = plan.vertices.some(({ time }) => time);
    const now = JSON.stringify([width, timed, plan.vertices.map(({ id, operators }) => [id, operators.length]),
      plan.edges.map(({ from, to }) => [from, to])]);
    if (now !== shape) [shape, placed] = [now, measure(plan, width, timed)];
    const { down, places, routes } = placed,
      size = { width: placed.width + 2 * MARGIN.side, height: placed.height + MARGIN.top + MARGIN.side };
    const tallest = down ? Infinity : 720, fits = Math.min(1, width / size.width, tallest / size.height);
    const scale = whole || fits >= MIN_SCALE ? fits : 0.9;
    /** @param {number} u @param {number} v */
    const at = (u, v) => ({ left: `${(down ? v : u) + MARGIN.side}px`, top: `${(down ? u : v) + MARGIN.top}px` });
    const channels = plan.edges.map(({ stream, backpressure = 0, records_per_s }, i) => {
      const d = path(routes[i].points, down), water = records_per_s || backpressure ? Math.max(1.5, backpressure * 12) : 0;
      return [h('path.bank', { d, class: [stream && stream === chosen && 'chosen', routes[i].back && 'back'].filter(Boolean).join(' ') }),
        h('path.bed', { d }), h('path.water', { d, 'stroke-width': water })];
    });
    return [
      h('div.graph.scroll', { class: down && 'down', drawn: centre, role: 'group', 'aria-label': 'Job graph' },
        h('div', { style: { width: `${Math.floor(size.width * scale)}px`, height: `${Math.floor(size.height * scale)}px` } },
          h('div', { style: { width: `${size.width}px`, height: `${size.height}px`, scale } },
            h('svg', { ...size, 'aria-hidden': true }, h('g', { transform: `translate(${MARGIN.side} ${MARGIN.top})` }, channels)),
            plan.vertices.map((vertex, i) => {
              const { u, v, along, across } = places[i];
              return [vertex_box(vertex, props, { ...at(u, v), width: `${down ? across : along}px`, height: `${down ? along : across}px` }),
                plan.edges.map((edge, e) => edge.from === vertex.id && edge_label(edge, routes[e].back, props, at(...routes[e].label)))];
            })))),
      fits < MIN_SCALE && h('button.small.zoom', { onclick: () => { whole = !whole; } }, whole ? 'Zoom in' : 'Show the whole graph'),
    ];
  });
}

/** @param {GraphProps} props */
export const graph = (props) => props.plan.vertices.length > 0 && mount(Graph, props);
