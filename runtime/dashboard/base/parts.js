// Small views that several pages use.
import { h } from './dom.js';
import { link, place, set_query } from './router.js';

const NAME_OR_NUMBER = /((?<![\p{L}\p{N}])'[^']{1,90}'(?![\p{L}\p{N}])|(?<![\d.,])\d[\d.,]{0,15} (?:%|ms|s|min|h|[kMG]i?B)(?!\p{L}))/u;
const SHAPES = { bad: 'M8 2.5 14.2 13.5H1.8Z', slow: 'M8 2l6 6-6 6-6-6Z', well: 'M8 3a5 5 0 1 0 .01 0Z', idle: 'M3 8h10' };

/**
 * A status indicator with a shape and a word, so that colour is never the only signal.
 * @param {keyof typeof SHAPES} shape @param {Child} word
 */
export const level = (shape, word) => h('span.level', { class: shape },
  h('svg', { viewBox: '0 0 16 16', 'aria-hidden': true }, h('path', { d: SHAPES[shape] })), word);

/**
 * Renders a message from the API with quoted names in bold, and no line break between a number and its unit.
 * @param {string} text
 */
export const sentence = (text) => text.split(NAME_OR_NUMBER)
  .map((part, i) => (i % 2 ? h(part[0] === "'" ? 'span.name' : 'span.figure', null, part) : part));

/** @param {string} word */
export const capital = (word) => word.charAt(0).toUpperCase() + word.slice(1);

/** Compares names in natural order, in which 2 comes before 10. */
export const by_name = new Intl.Collator('en', { numeric: true }).compare;

/** @param {Api.Job} job */
export const job_label = (job) => `${job.name} (job ${job.id})`;

/** @param {Child[]} text */
export const quiet = (...text) => h('p.quiet', null, text);
/** @param {Child[]} text */
export const warning = (...text) => h('p.note.wrong', null, text);
/** The placeholder for an empty result. @param {string} text */
export const nothing = (text) => h('p.nothing', null, text);

/** @param {Child[]} lines */
export const bullets = (lines) => lines.length > 0 && h('ul.bullets', null, lines.map((line) => h('li', null, line)));

/** @param {Child[][]} list of a name and its value @param {string} [name] a class */
export const pairs = (list, name) => h('dl.pairs', { class: name },
  list.map(([term, value]) => [h('dt', null, term), h('dd', null, value)]));

/** The "not found" page. @param {string} title */
export const not_found = (title) => h('div.empty.stack', null, h('h1', null, title), h('a', { href: link(['jobs']) }, 'All jobs'));

/** The loading indicator or the error, shown until data arrives. @param {Watched<unknown>} watched */
export const pending = ({ error }) => (error ? warning(error.message) : h('p.quiet.loading', null, 'Loading…'));

/** The search field of a page. Its text is stored in the URL parameter `find`. @param {string} label */
export const find_box = (label) => h('label.find', null,
  h('input', {
    type: 'search', placeholder: label, 'aria-label': label, value: place().query.find ?? '',
    oninput: (/** @type {Input} */ { target }) => set_query({ find: target.value }),
  }), h('kbd', { 'aria-hidden': true }, '/'));

/** Returns a predicate that tests whether a text contains all words of the search field. */
export function finder() {
  const words = (place().query.find ?? '').toLowerCase().split(/\s+/).filter(Boolean);
  return (/** @type {string} */ text) => words.every((word) => text.toLowerCase().includes(word));
}

/** @param {number} share from 0 to 1 @param {Child} text @param {boolean} [wrong] */
export const meter = (share, text, wrong) => h('span.meter', { class: wrong && 'wrong' },
  h('i', { style: { '--share': `${Math.min(100, share * 100 || 0).toFixed(1)}%` } }), text);
