// The client of the HTTP API. Paths are relative to api/v1/ beside the page, so the page also works behind a proxy's prefix.
import { redraw } from './dom.js';

const TIMEOUT_MS = 13_000;  // a node waits 10 s for a leader, and then says which nodes are missing
const EVERY_MS = 2000;  // the default poll interval
const LATE_MS = 4000;  // a poll that takes longer marks its data as stale
const TOKENS = /"[^"\\]*(?:\\.[^"\\]*)*"|-?\d[\d.eE+-]*/g;

/** Appends the hint of an error to its message. @param {string} message @param {{ hint?: string }} [details] */
export const with_hint = (message, details) => (details?.hint ? `${message}. Hint: ${details.hint}` : message);

export class ApiError extends Error {
  /** @param {string} message @param {number} status 0 if there was no response @param {any} [body] the JSON response */
  constructor(message, status, body) {
    super(with_hint(message, body?.details));
    this.status = status;
    this.body = body;
  }
}

/** @param {unknown} error */
export const message_of = (error) => (error instanceof Error ? error.message : String(error));

/** @param {number} ms */
export const sleep = (ms) => new Promise((resolve) => { setTimeout(resolve, ms); });

/** A JSON number that would lose digits as a JavaScript number. It prints exactly, and converts to the nearest double. */
export class Digits {
  /** @param {string} text */
  constructor(text) { this.text = text; }
  toString() { return this.text; }
  valueOf() { return Number(this.text); }
}

/**
 * Parses JSON. Numbers that would not round-trip become `Digits`.
 * @param {string} text @param {(number: string) => boolean} [keep] @returns {any}
 */
export function parse_exact(text, keep = (number) => String(Number(number)) !== number) {
  const mark = `digits ${Math.random()}`;
  const marked = text.replace(TOKENS, (token) => (token[0] !== '"' && keep(token) ? `{"${mark}":"${token}"}` : token));
  return JSON.parse(marked, (_, value) => (value?.[mark] ? new Digits(value[mark]) : value));
}

/** @param {string} text */
const parse = (text) => (/[:,[]\s*-?\d{16}/.test(text)
  ? parse_exact(text, (number) => /^-?\d+$/.test(number) && !Number.isSafeInteger(Number(number))) : JSON.parse(text));

/**
 * Reads and optionally writes browser storage. Tolerates a browser that denies access.
 * @param {'localStorage' | 'sessionStorage'} where @param {string} key @param {string} [value]
 */
export function stored(where, key, value) {
  try {
    if (value !== undefined) window[where].setItem(`weir.${key}`, value);
    return window[where].getItem(`weir.${key}`) ?? '';
  } catch {
    return value ?? '';
  }
}

/** The token lasts as long as the tab. While `wanted` is set, the shell prompts for it and nothing is polled. */
export const token = { text: stored('sessionStorage', 'token'), wanted: false };

/** @param {string} text */
export function set_token(text) {
  Object.assign(token, { text: stored('sessionStorage', 'token', text), wanted: false });
  refresh();
}

/**
 * Resolves to the parsed response, or `undefined` if it has no body; rejects with an `ApiError`.
 * @param {string} method @param {string} path such as `jobs/3/stop` @param {unknown} [body] a Blob is sent as bytes, the rest as JSON
 * @param {{ timeout_ms?: number, signal?: AbortSignal }} [options] @returns {Promise<any>}
 */
export async function request(method, path, body, { timeout_ms = TIMEOUT_MS, signal } = {}) {
  const headers = new Headers(), sent = token.text, timeout = AbortSignal.timeout(timeout_ms), bytes = body instanceof Blob;
  if (sent) headers.set('Authorization', `Bearer ${sent}`);
  if (method !== 'GET') headers.set('Content-Type', bytes ? 'application/octet-stream' : 'application/json');
  let response, text, json;
  try {
    response = await fetch(`api/v1/${path}`, {
      method, headers, cache: 'no-store', body: bytes ? body : JSON.stringify(body),
      signal: AbortSignal.any(signal ? [signal, timeout] : [timeout]),
    });
    text = await response.text();
  } catch {
    throw new ApiError(timeout.aborted ? `timed out after ${Math.round(timeout_ms / 1000)} s` : 'the server cannot be reached', 0);
  }
  if (response.status === 401 && sent === token.text) {
    token.wanted = true;
    redraw();
  }
  try {
    json = text ? parse(text) : undefined;
  } catch {
    throw new ApiError(`the response is not JSON (HTTP status ${response.status})`, response.ok ? 0 : response.status);
  }
  if (!response.ok) throw new ApiError(json?.error ?? `HTTP status ${response.status}`, response.status, json);
  return json;
}

/**
 * `data` is the latest response, received at `at_ms`. It is kept and marked `stale` while requests fail or are slow.
 * @template T @typedef {{ data?: T, error?: ApiError, stale: boolean, at_ms: number }} Watched
 */
/**
 * @template T @typedef {object} WatchOptions
 * @property {number} [every_ms] the delay between a response and the next request
 * @property {(previous: T | undefined, signal: AbortSignal) => Promise<T | undefined>} [load] replaces the GET request
 * @property {boolean} [quiet] the view shows failures itself, so the shell does not
 */
/**
 * @typedef {{ used: boolean, due: boolean, asked_ms: number, replied_ms: number, life: AbortController }} Schedule
 * @typedef {Watched<any> & WatchOptions<any> & Schedule} Poll `asked_ms` is 0 while no request is in flight
 */
/** @type {Map<string, Poll>} */
const polls = new Map();

/**
 * Returns the latest response to a GET. The path is polled as long as every render calls this and the tab is visible.
 * @template [T=any] @param {string} path @param {WatchOptions<T>} [options] @returns {Watched<T>}
 */
export function watch(path, options) {
  const poll = polls.get(path)
    ?? { stale: false, at_ms: 0, used: true, due: true, asked_ms: 0, replied_ms: 0, life: new AbortController() };
  polls.set(path, Object.assign(poll, { every_ms: EVERY_MS, quiet: false }, options, { used: true }));
  return poll;
}

/** Reloads all visible data, for example after an action. */
export function refresh() {
  for (const poll of polls.values()) poll.due = true;
  tick();
}

/** @param {string} path @param {Poll} poll */
async function ask(path, poll) {
  const { signal } = poll.life;
  Object.assign(poll, { asked_ms: performance.now(), due: false });
  try {
    const data = await (poll.load ? poll.load(poll.data, signal) : request('GET', path, undefined, { signal }));
    Object.assign(poll, { data, error: undefined, stale: false, at_ms: Date.now() });
  } catch (/** @type {any} */ error) {
    const refused = error.status >= 400 && error.status < 500;
    Object.assign(poll, { error, stale: !refused, data: refused && error.status !== 401 ? undefined : poll.data });
  }
  Object.assign(poll, { asked_ms: 0, replied_ms: performance.now() });
  redraw();
}

function tick() {
  if (document.hidden || token.wanted) return;
  const now = performance.now();
  for (const [path, poll] of polls) {
    const pause_ms = Math.min(poll.every_ms ?? EVERY_MS, poll.error ? EVERY_MS : Infinity);
    if (!poll.asked_ms && (poll.due || now - poll.replied_ms >= pause_ms)) ask(path, poll);
    else if (poll.asked_ms && now - poll.asked_ms > LATE_MS && !poll.stale) {
      poll.stale = true;
      redraw();
    }
  }
}

/** Called after each render: cancels the polls that no view used, and starts the new ones. */
export function settle_polls() {
  for (const [path, poll] of polls) {
    if (!poll.used) {
      poll.life.abort();
      polls.delete(path);
    }
    poll.used = false;
  }
  tick();
}

/** Returns the oldest stale response that is on screen. @returns {Watched<unknown> | undefined} */
export const stalest = () => [...polls.values()].filter((poll) => poll.stale && !poll.quiet)
  .sort((a, b) => (a.at_ms || Infinity) - (b.at_ms || Infinity))[0];

setInterval(tick, 250);
