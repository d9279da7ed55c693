// Places the boxes and edges of a directed graph in layers, by Sugiyama's method. Boxes are on the even layers. An edge has a slot on
// each layer that it crosses, and its label is in the first one, so nothing overlaps. `u` runs along the flow and `v` across it.

/**
 * @typedef {{ along: number, across: number }} Size
 * @typedef {{ from: number, to: number }} Link indexes of boxes
 * @typedef {{ layer: number, before: number, after: number, v: number, up: Slot[], down: Slot[] }} Slot it extends either way from `v`
 * @typedef {{ along: number, before: number, after: number }} Label
 * @typedef {[u: number, v: number]} Point
 */

const LANE = 10;  // half the room of an edge that only passes a layer
const PORT = 16;  // between edges at one side of a box
const BEND = { least: 10, most: 64 };  // the length of the curves between two layers

/** @param {number[]} values */
const mean = (values) => values.reduce((sum, value) => sum + value, 0) / values.length;

/** The layer of each box. An edge that closes a loop counts as reversed. @param {number} count @param {Link[]} links */
function layers_of(count, links) {
  const all = [...Array(count).keys()], seen = new Set();
  /** @type {number[]} */
  const finished = [];
  /** @param {number} box */
  const visit = (box) => {
    if (seen.has(box)) return;
    seen.add(box);
    for (const { from, to } of links) if (from === box) visit(to);
    finished.push(box);
  };
  [...all.filter((box) => !links.some(({ to }) => to === box)), ...all].forEach(visit);
  const near = all.map((box) => links.flatMap(({ from, to }) => (from === to ? [] : from === box ? [to] : to === box ? [from] : [])));
  const inputs = all.map((box) => near[box].filter((other) => finished.indexOf(other) > finished.indexOf(box)));
  const layer = all.map(() => 0);
  for (const box of [...finished].reverse()) layer[box] = Math.max(0, ...inputs[box].map((input) => layer[input] + 2));
  // A source, and the chain of boxes after it, moves up to the box that it feeds.
  for (const box of finished) {
    const outputs = near[box].filter((other) => !inputs[box].includes(other));
    if (outputs.length >= Math.max(1, inputs[box].length)) layer[box] = Math.min(...outputs.map((output) => layer[output])) - 2;
  }
  return layer;
}

/**
 * Puts slots as near to their preferred positions as their order and sizes allow, by pooling adjacent violators.
 * @param {Slot[]} row @param {number[]} wishes @param {number} gap
 */
function pack(row, wishes, gap) {
  /** @type {{ first: number, count: number, start: number }[]} */
  const pools = [];
  let offset = 0;
  const offsets = row.map((slot, i) => (offset += i ? row[i - 1].after + gap + slot.before : 0));
  row.forEach((_, i) => {
    let pool = { first: i, count: 1, start: wishes[i] - offsets[i] };
    for (let last = pools.at(-1); last && last.start > pool.start; last = pools.at(-1)) {
      const count = last.count + pool.count;
      pool = { first: last.first, count, start: (last.start * last.count + pool.start * pool.count) / count };
      pools.pop();
    }
    pools.push(pool);
  });
  for (const { first, count, start } of pools) for (let i = first; i < first + count; ++i) row[i].v = start + offsets[i];
}

/**
 * Sweeps down and up: first to order each layer by its neighbours' centre, then to straighten edges.
 * @param {Slot[][]} rows @param {number} gap
 */
function arrange(rows, gap) {
  for (const row of rows) pack(row, row.map(() => 0), gap);
  for (let sweep = 0; sweep <= 12; ++sweep) {
    const side = sweep % 2 ? 'down' : 'up';
    for (const row of sweep % 2 ? [...rows].reverse() : rows) {
      const wish = new Map(row.map((slot) => [slot, slot[side].length > 0 ? mean(slot[side].map(({ v }) => v)) : slot.v]));
      if (sweep <= 8) row.sort((a, b) => Number(wish.get(a)) - Number(wish.get(b)));
      pack(row, row.map((slot) => Number(wish.get(slot))), row[0].layer % 2 ? LANE : gap);
    }
  }
  // An edge that fans out bends once, before its label.
  for (const row of rows.filter(([{ layer }]) => layer % 2)) {
    pack(row, row.map(({ up: [from], down: [to], v }) => (to && from.down.length > 1 ? to.v : v)), LANE);
  }
}

/** Where the edge to `other` meets a box. @param {Slot} box @param {Slot[]} side @param {Slot} other */
function port(box, side, other) {
  const step = Math.min(PORT, (box.before + box.after - 24) / Math.max(1, side.length - 1));
  return box.v + (side.filter(({ v }) => v < other.v).length - (side.length - 1) / 2) * step;
}

/**
 * A route is a list of points in the direction of its edge. Between two of them it is straight or an S-curve.
 * @param {Size[]} sizes @param {Link[]} links
 * @param {{ label: Label, gap: number, room: number, stretch: number }} options to fill `room`, boxes grow by up to `stretch`
 */
export function layout(sizes, links, { label, gap, room, stretch }) {
  /** @type {Slot[][]} */
  const rows = [];
  /** @param {number} layer @param {number} before @param {number} after @returns {Slot} */
  const slot = (layer, before, after) => {
    const made = { layer, before, after, v: 0, up: [], down: [] };
    (rows[layer] ??= []).push(made);
    return made;
  };
  const boxes = layers_of(sizes.length, links).map((layer, i) => slot(layer, sizes[i].across / 2, sizes[i].across / 2));
  const chains = links.map(({ from, to }) => {
    const [first, last] = [boxes[from], boxes[to]].sort((a, b) => a.layer - b.layer);
    const chain = [first, slot(first.layer + 1, label.before, label.after + (from === to ? 2 * LANE : 0))];
    for (let layer = first.layer + 2; layer < last.layer; ++layer) chain.push(slot(layer, LANE, LANE));
    if (from !== to) chain.push(last);
    chain.slice(1).forEach((next, i) => { chain[i].down.push(next); next.up.push(chain[i]); });
    return chain;
  });
  const used = rows.filter(Boolean), slots = used.flat();
  arrange(used, gap);
  const top = Math.min(...slots.map(({ v, before }) => v - before));
  for (const one of slots) one.v -= top;

  const bends = used.map((row) => Math.min(BEND.most,
    Math.max(BEND.least, ...row.flatMap((one) => one.up.map(({ v }) => Math.abs(v - one.v) * 0.8)))));
  const lengths = used.map((row) => Math.max(...row.map((one) => sizes[boxes.indexOf(one)]?.along ?? label.along)));
  const spare = Math.max(0, room - [...bends.slice(1), ...lengths].reduce((sum, length) => sum + length, 0)) / used.length;
  /** @type {[start: number, end: number][]} */
  const spans = [];
  let along = 0;
  used.forEach(([{ layer }], i) => {
    const start = i ? along + bends[i] : 0;
    along = start + lengths[i] + Math.min(layer % 2 ? stretch / 2 : stretch, spare);
    spans[layer] = [start, along];
  });
  const places = boxes.map(({ layer, v, before }, i) => ({
    u: spans[layer][0], v: v - before, along: stretch ? spans[layer][1] - spans[layer][0] : sizes[i].along, across: sizes[i].across,
  }));
  const routes = chains.map((chain, i) => {
    const [first, named] = chain, last = chain[chain.length - 1], [start, end] = spans[named.layer], box = places[boxes.indexOf(first)];
    const leaves = port(first, first.down, named), loop = links[i].from === links[i].to;
    /** @type {Point[]} */
    const points = [[box.u + box.along, leaves], [spans[first.layer][1], leaves]];
    for (const { layer, v } of loop ? [named] : chain.slice(1, -1)) points.push([spans[layer][0], v], [spans[layer][1], v]);
    const below = named.v + label.after + LANE;
    if (loop) points.push([end, below], [start, below], [box.u + box.along, Math.min(leaves + PORT + 8, box.v + box.across)]);
    else points.push([spans[last.layer][0], port(last, last.up, chain[chain.length - 2])]);
    const back = first !== boxes[links[i].from];
    return { points: back ? points.reverse() : points, label: /** @type {Point} */ ([(start + end) / 2, named.v]), back: back || loop };
  });
  return { places, routes, along, across: Math.max(...slots.map(({ v, after }) => v + after)) };
}
