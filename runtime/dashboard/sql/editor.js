// A SQL editor: a plain textarea, so that keys, undo and phones work as everywhere, above a copy of its text with colours and marks.
import {h, printable, VERBATIM} from '../base/base.js';

import {catalog, completions} from './completion.js';

const KEYWORDS = new Set(`ALTER FUNCTION SECRET
  ALL AND AS ASC BEGIN BETWEEN BY CASE CAST CREATE CROSS DEFINE DESC DESCRIBE DESCRIPTOR DISTINCT DROP ELSE END EXCEPT EXECUTE EXISTS
  EXPLAIN FALSE FILTER FOR FROM FULL GROUP HAVING IF IN INNER INSERT INTERSECT INTERVAL INTO IS JOIN KEY LATERAL LEFT LIKE LIMIT
  MATCH_RECOGNIZE MATERIALIZED MEASURES NOT NULL OF ON OR ORDER OUTER OVER PARTITION PATTERN PRIMARY RIGHT SELECT SET SHOW STATEMENT
  TABLE TEMPORARY THEN TRUE UNION USING VALUES VIEW WATERMARK WHEN WHERE WINDOW WITH`.split(/\s+/));
const TOKEN = /((?:--|\/\/).*|\/\*[^]*?(?:\*\/|$))|('[^']*'?)|`[^`]*`?|"[^"]*"?|(\d+(?:\.\d*)?(?:e[+-]?\d+)?)|[\w$\u00a1-\uffff]+/gi;
const STYLES = ['', 'comment', 'string', 'literal', 'keyword'];
const WRONG = 8;
const LONGEST_COLOURED = 50_000;  // characters; a longer script keeps line numbers and marks

/** @returns {HTMLTextAreaElement | null} */
const text_area = () => document.querySelector('.editor textarea');

/**
 * Returns the range that a message refers to, in UTF-16 units. The server counts code points.
 * @param {string} text @param {Api.Message} message
 */
function span_of(text, { line = 1, column = 1, length = 1 }) {
  let at = 0;
  for (let i = 1; i < line && text.includes('\n', at); ++i) at = text.indexOf('\n', at) + 1;
  const advance = (/** @type {number} */ points) => {
    for (; points > 0 && at < text.length; --points) at += (text.codePointAt(at) ?? 0) > 0xffff ? 2 : 1;
    return at;
  };
  return [advance(column - 1), advance(Math.max(length, 1))];
}

/** @param {string} text @param {Api.Message[]} errors */
function painted(text, errors) {
  const styles = new Uint8Array(text.length + 1);
  for (const match of text.length > LONGEST_COLOURED ? [] : text.matchAll(TOKEN)) {
    const style = [1, 2, 3].find((group) => match[group]) ?? (KEYWORDS.has(match[0].toUpperCase()) ? 4 : 0);
    styles.fill(style, match.index, match.index + match[0].length);
  }
  for (const [begin, end] of errors.filter(({ line }) => line).map((error) => span_of(text, error))) {
    for (let at = begin; at < Math.max(end, begin + 1); ++at) styles[at] |= WRONG;
  }
  let at = 0;
  return text.split('\n').map((line) => {
    const runs = [];
    const end = at + line.length;
    const wrong = styles.subarray(at, end + 1).some((style) => style & WRONG);
    for (let from = at; at < end; from = at) {
      while (at < end && styles[at] === styles[from]) ++at;
      const run = text.slice(from, at);
      const shown = printable(run) === run ? run : [...run].map((sign) => (printable(sign).length > 2 ? '\u200b' : sign)).join('');
      runs.push(styles[from] ? h(styles[from] & WRONG ? 'mark' : 'span', { class: STYLES[styles[from] & ~WRONG] }, shown) : shown);
    }
    const at_end = styles[at] & WRONG && !(styles[at - 1] & WRONG);
    ++at;
    return h('div', { class: wrong && 'wrong' }, runs, Boolean(at_end) && h('mark.end'));
  });
}

/** @type {Component<{ text: string, errors: Api.Message[], edit: (text: string) => void, run: () => void }>} */
export function Editor() {
  /** @type {{ text: string, errors: Api.Message[], lines: Child } | undefined} */
  let last;
  /** @type {ReturnType<typeof completions>} */
  let offered = [], chosen = 0;
  const close = () => { offered = []; };
  const accept = (index = chosen) => {
    const area = text_area(), {text, from} = offered[index];
    area?.setSelectionRange(from, area.selectionEnd);
    document.execCommand('insertText', false, text);
    close();
  };
  /** Returns whether the list of completions has used the key. @param {KeyboardEvent} event */
  const choose = ({key, shiftKey, isComposing}) => {
    const step = {ArrowDown: 1, ArrowUp: offered.length - 1}[key];
    const used = offered.length > 0 && !shiftKey && !isComposing && Boolean(step || key === 'Tab' || key === 'Escape');
    if (used && step) chosen = (chosen + step) % offered.length;
    else if (used && key === 'Tab') accept();
    else close();
    return used;
  };
  // An invisible copy of the text before the name puts the list on the next line.
  const list = (/** @type {string} */ text) => offered.length > 0 &&
      h('div.completions', null, text.slice(0, offered[0].from + 1),
        h('ul', {id: 'completions', role: 'listbox', 'aria-label': 'Completions'},
          offered.map(
              ({name, detail}, i) =>
                  h('li', {
                    id: `completion-${i}`,
                    role: 'option',
                    'aria-selected': i === chosen,
                    onmousedown: (/** @type {Event} */ event) => {
                      event.preventDefault();
                      accept(i);
                    },
                  },
                    name, ' ', h('small', null, detail)))));
  return ({ text, errors, edit, run }) => {
    if (last?.text !== text || last.errors !== errors) last = { text, errors, lines: painted(text, errors) };
    catalog();  // keeps it loaded
    const oninput = (/** @type {Input} */ {target}) => {
      edit(target.value);
      [offered, chosen] = [completions(target.value, target.selectionStart ?? 0, KEYWORDS), 0];
    };
    // Unless it completes a name, Tab is left to the browser, so that it leaves the editor.
    const onkeydown = (/** @type {KeyboardEvent & { target: HTMLTextAreaElement }} */ event) => {
      if (choose(event)) event.preventDefault();
      if (event.key !== 'Enter' || event.isComposing) return;
      const before = event.target.value.slice(0, event.target.selectionStart);
      const [indent] = /^[ \t]*/.exec(before.slice(before.lastIndexOf('\n') + 1)) ?? [];
      if (event.ctrlKey || event.metaKey) run();
      else if (!indent || !document.execCommand('insertText', false, `\n${indent}`)) return;
      event.preventDefault();
    };
    return h(
        'div.editor', null,
        h('div', null, h('div.painted', {'aria-hidden': true}, last.lines), h('textarea', {
            ...VERBATIM,
            'aria-label': 'SQL script',
            'aria-describedby': 'problems',
            'aria-invalid': errors.length > 0,
            value: text,
            onkeydown,
            oninput,
            onblur: close,
            onclick: close,
            'aria-activedescendant': offered.length > 0 ? `completion-${chosen}` : undefined,
            drawn: (/** @type {Element} */ area) => { area.scrollTop = 0; },
          }),
          list(text)));
  };
}

/** Returns the selected text, which may be empty. */
export function selection() {
  const area = text_area();
  return area?.value.slice(area.selectionStart, area.selectionEnd) ?? '';
}

/** Selects the text that a message refers to. @param {Api.Message} message */
export function select_message(message) {
  const area = text_area();
  if (!area) return;
  const [begin, end] = span_of(area.value, message);
  area.setSelectionRange(begin, end);
  area.focus({ preventScroll: true });
  document.querySelector('.painted')?.children[(message.line ?? 1) - 1]?.scrollIntoView({ block: 'nearest' });
}
