// Client-side routing. The route is in the URL fragment, as in #/jobs/12?tab=tasks, so any view can be bookmarked.
import { printable, redraw } from './dom.js';

/** @typedef {Record<string, string | number | undefined>} Query a value that is empty or undefined is left out */

/** @param {string} part */
function decode(part) {
  try {
    return decodeURIComponent(part);
  } catch {
    return part;
  }
}

/** @returns {{ path: string[], query: Record<string, string | undefined> }} */
export function place() {
  const [path, ...query] = location.hash.slice(1).split('?');
  return { path: path.split('/').filter(Boolean).map(decode), query: Object.fromEntries(new URLSearchParams(query.join('?'))) };
}

/** Builds a URL for `href`: `link(['jobs', 12], { tab: 'tasks' })`. @param {(string | number)[]} path @param {Query} [query] */
export function link(path, query = {}) {
  const text = String(new URLSearchParams(Object.entries(query).flatMap(([name, value]) =>
    (value === undefined || value === '' ? [] : [[name, String(value)]]))));
  return `#/${path.map(encodeURIComponent).join('/')}${text && '?'}${text}`;
}

/** Returns the current URL with these parameters changed. @param {Query} query */
export const here = (query) => link(place().path, { ...place().query, ...query });

/** @param {string} address from link() */
export function go(address) {
  location.hash = address;
}

/** Changes parameters without a new entry in the browser's history. @param {Query} query */
export function set_query(query) {
  history.replaceState(null, '', here(query));
  redraw();
}

/** Sets the title of the browser tab. @param {string} title */
export function set_title(title) {
  const text = printable(title ? `${title} – Weir` : 'Weir');
  if (document.title !== text) document.title = text;
}
