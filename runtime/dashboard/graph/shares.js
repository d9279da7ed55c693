// The breakdown of a task's time (busy, backpressured, idle and so on), as text and as a bar.
import { h, percent } from '../base/base.js';

/** @type {[keyof Api.TimeShares, string][]} */
export const SHARES = [['busy', 'busy'], ['cpu_wait', 'CPU wait'], ['external', 'external wait'], ['disk', 'disk wait'],
  ['backpressured', 'backpressured'], ['idle', 'idle']];

/** The share of time that is not spent waiting for other tasks. @param {Api.TimeShares | undefined} time */
export const own_share = (time) => (time ? 1 - time.idle - time.backpressured : 0);

/** The largest share, in words. @param {Api.TimeShares} time @param {boolean} [own] idle time counts only if there is little else */
export function mostly(time, own) {
  const [key, name] = SHARES.slice(0, own && time.idle < 0.8 ? -1 : undefined)
    .reduce((most, one) => (time[one[0]] > time[most[0]] ? one : most));
  return `${percent(time[key])} ${name}`;
}

/** How a task spends its time, as one bar. @param {Api.TimeShares} time */
export function time_bar(time) {
  const shares = SHARES.filter(([key]) => time[key] >= 0.005),
    title = shares.map(([key, name]) => `${percent(time[key])} ${name}`).join(', ');
  let end = 0;
  const stops = shares.map(([key]) => `var(--${key}) 0 ${Math.round((end += time[key]) * 100)}%`);
  return h('span.time', { role: 'img', title,
    style: { 'background-image': `linear-gradient(90deg, ${[...stops, 'transparent 0 100%']})` } });
}

/** @param {string} key of a share */
export const swatch = (key) => h('i.swatch', { style: { background: `var(--${key})` } });
