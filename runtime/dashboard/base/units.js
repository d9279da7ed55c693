// Formats numbers with three significant digits and a unit. An unknown value is a dash, never 0. Times are in UTC.
/** @typedef {number | null | undefined} Maybe */

export const NONE = '–';
const NBSP = '\u00a0';
const GROUPED = new Intl.NumberFormat('en', { maximumFractionDigits: 20 });

/** @param {(value: number) => string} format @returns {(value: Maybe) => string} */
const known = (format) => (value) => (value === undefined || value === null || !Number.isFinite(Number(value)) ? NONE
  : format(Number(value)));

/** @param {number} value @param {string[]} units each 1000 times the one before */
function scaled(value, units) {
  let step = 0;
  for (; Math.abs(value) >= 999.5 && step < units.length - 1; ++step) value /= 1000;
  return `${Number(value.toPrecision(3))}${NBSP}${units[step]}`;
}

/** 0.25, 12.5, 8,120, 96.2 k */
export const number = known((value) => {
  const size = Math.abs(value);
  if (size >= 1e21 || (size > 0 && size < 1e-4)) return value.toExponential(2);
  if (size >= 9999.5) return scaled(value, ['', 'k', 'M', 'G', 'T', 'P', 'E']);
  return GROUPED.format(size >= 100 ? Math.round(value) : Number(value.toPrecision(3)));
});

/** Formats a number or a `Digits` with all its digits. @param {Maybe | { text: string }} value */
export const exact = (value) => (value === undefined || value === null ? NONE
  : GROUPED.format(typeof value === 'object' ? BigInt(value.text) : value));

/** @param {Maybe} value @param {string} one @param {string} [many] */
export const count = (value, one, many = `${one}s`) => known((n) => `${number(n)}${NBSP}${n === 1 ? one : many}`)(value);

/** Formats records per second, without the unit. */
export const per_second = known((value) =>
  (value > 0 && value < 0.05 ? '<0.1' : number(value < 10 ? Number(value.toFixed(1)) : Math.round(value))));
export const rate = known((value) => `${per_second(value)}${NBSP}rec/s`);
export const bytes = known((value) => scaled(Math.round(value), ['B', 'kB', 'MB', 'GB', 'TB', 'PB', 'EB']));
export const byte_rate = known((value) => `${bytes(value)}/s`);
export const percent = known((share) => `${share > 0 && share < 0.005 ? '<1' : Math.round(share * 100)}${NBSP}%`);

/** A duration, from milliseconds. */
export const span = known((value) => {
  const ms = Math.max(0, value), s = Math.round(ms / 1000), min = Math.round(s / 60), hours = Math.floor(min / 60);
  if (ms < 999.5) return `${ms < 10 ? Number(ms.toPrecision(2)) : Math.round(ms)}${NBSP}ms`;
  if (s < 120) return `${s < 10 ? Number((ms / 1000).toFixed(1)) : s}${NBSP}s`;
  if (min < 90) return `${min}${NBSP}min`;
  if (hours < 48) return `${hours}${NBSP}h${hours < 10 && min % 60 ? `${NBSP}${min % 60}${NBSP}min` : ''}`;
  return hours < 730 * 24 ? count(Math.round(hours / 24), 'day') : count(Math.round(hours / 8766), 'year');
});

/** The time from `ms` to `now`, in whole seconds at the finest. @param {number} ms @param {number} now */
export const age = (ms, now) => span(Math.max(1000, Math.round((now - ms) / 1000) * 1000));
/** @param {Maybe} ms @param {number} now */
export const ago = (ms, now) => known((then) => `${age(then, now)} ago`)(ms);

/** 2026-12-26 19:25:06. An event time can be outside the calendar; it is then shown as a number. */
export const date_time = known((ms) => (Math.abs(ms) > 8.64e15 ? `${ms}${NBSP}ms`
  : new Date(ms).toISOString().slice(0, -5).replace('T', ' ')));

/** 19:25:06, with the date if that is not the day of `now`. @param {Maybe} ms @param {number} [now] */
export function clock(ms, now = Number(ms)) {
  const text = date_time(ms);
  return text.includes(':') && text.slice(0, -9) === date_time(now).slice(0, -9) ? text.slice(-8) : text;
}
