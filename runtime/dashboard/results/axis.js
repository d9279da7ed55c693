// An axis of a line chart: round ticks over any range of numbers or times, and their texts.
import { exact, number } from '../base/base.js';

const DAY_MS = 86_400_000;
const TIME_STEPS = [0.001, 0.01, 0.1, 0.5, 1, 2, 5, 10, 15, 30, 60, 120, 300, 600, 900, 1800, 3600, 10_800, 21_600, 43_200, 86_400, 172_800,
  604_800].map((seconds) => seconds * 1000);

/** @param {number[]} values @returns {number[]} the lowest and the highest */
export const range = (values) => values.reduce(([low, high], one) => [Math.min(low, one), Math.max(high, one)], [Infinity, -Infinity]);

/** @param {number} value */
const finite = (value) => Math.max(-Number.MAX_VALUE, Math.min(value, Number.MAX_VALUE));

/** Rounds up to one of the `factors` times a power of ten. @param {number} least a positive number */
export function round_up(least, factors = [1, 2, 5]) {
  const unit = 10 ** Math.floor(Math.log10(least));
  return finite(unit * (factors.find((one) => one * unit >= least) ?? 10));
}

/**
 * `share` is a value's position from 0 to 1. Values are halved first so that the largest numbers do not overflow.
 * @param {number[]} range @param {number} step @param {(value: number) => string} text
 */
function with_ticks([low, high], step, text) {
  const first = Math.ceil(low / step - 1e-9), length = Math.floor(high / step + 1e-9) - first + 1;
  const ticks = Array.from({ length }, (_, i) => (first + i) * step).filter(Number.isFinite)
    .map((value) => ({ value, text: text(value) }));
  return { ticks, share: (/** @type {number} */ value) => (value / 2 - low / 2) / (high / 2 - low / 2) };
}

/** A numeric axis that starts and ends at a tick. @param {number[]} range @param {number} wanted approximate tick count */
export function number_axis([low, high], wanted) {
  const least = Math.abs(high) > 1e-280 ? Math.abs(high) * 1e-3 : 1;
  if (high - low <= Math.abs(high) * 1e-14 + 1e-300) [low, high] = [finite(low - least), finite(high + least)];
  const step = round_up(high / wanted - low / wanted);
  const ends = [Math.floor(low / step), Math.ceil(high / step)].map((i) => finite(i * step));
  const size = Math.max(-ends[0], ends[1]), short = (size / step < 200 && (size >= 1e6 || size < 1e-3)) || size >= 1e21 || size < 1e-6;
  return with_ticks(ends, step, (value) => (short ? number(value) : exact(Number(value.toPrecision(15)))));
}

/** @param {number[]} range in milliseconds @param {number} wanted approximate tick count */
export function time_axis([low, high], wanted) {
  if (low === high) [low, high] = [low - 1000, high + 1000];
  const rough = (high - low) / wanted, step = TIME_STEPS.find((one) => one >= rough) ?? DAY_MS * round_up(rough / DAY_MS);
  const part = step >= DAY_MS ? [0, 10] : high - low > DAY_MS ? [5, 16] : [11, step >= 60_000 ? 16 : step >= 1000 ? 19 : 23];
  return with_ticks([low, high], step, (value) => new Date(value).toISOString().slice(...part).replace('T', ' '));
}
