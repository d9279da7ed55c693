// Completes the name before the editor's caret, from the cluster's catalog and the script's own definitions.
import {can, watch} from '../base/base.js';

const MOST = 8;
const DEFINED = /\b(table|view|function)\s+(?:if\s+not\s+exists\s+)?(\w+)\s*(?:\(|as\b)/gi;

/** @typedef {{ name: string, detail: string, text: string, from: number }} Completion `text` replaces all from the offset `from` */

/** @returns {Api.CatalogObject[]} */
export const catalog = () => (can('catalog') && watch('catalog', {every_ms: 10_000, quiet: true}).data?.objects) || [];

/**
 * Returns the names, in lower case, that the qualifier before the caret may stand for: itself, and the words that it follows as an alias.
 * @param {string} script in lower case @param {string} before
 */
function qualified_tables(script, before) {
  const [, qualifier] = /(\w+)\.$/.exec(before.toLowerCase()) ?? [];
  if (!qualifier) return [];
  return [qualifier, ...[...script.matchAll(new RegExp(`\\b(\\w+)\\s+(?:as\\s+)?${qualifier}\\b`, 'g'))].map(([, table]) => table)];
}

/**
 * Columns are offered for the tables that the script mentions or the qualifier names, and secrets only as the value of an option.
 * @param {string} script @param {number} caret @param {Set<string>} keywords @returns {Completion[]}
 */
export function completions(script, caret, keywords) {
  const line = script.slice(Math.max(0, caret - 500), caret).split('\n').pop() ?? '';
  const [typed = ''] = /[\p{L}\d_]*$/u.exec(line) ?? [], before = line.slice(0, line.length - typed.length);
  const of_secret = /from-secret'\s*=\s*'$/.test(before), of_table = /\b((from|join|into)\s+|public\.)$/i.test(before);
  const dotted = !of_table && /(\D|[a-z_]\d+)\.$/i.test(before);
  const in_text = /['`"]|--/.test(before.replace(/(['`"]).*?\1/g, ''));
  if (/\w/.test(script[caret] ?? '') || !(of_secret || (!in_text && (typed || of_table || dotted)))) return [];
  /** @type {Map<string, string>} */
  const found = new Map(), lower = script.toLowerCase();
  const own = [...script.matchAll(DEFINED)].map(([, kind, name]) => ({name, kind: kind.toLowerCase(), columns: []}));
  const tables = dotted ? qualified_tables(lower, before) : [], objects = [...catalog(), ...own];
  const qualified = objects.filter(({name}) => tables.includes(name.toLowerCase()));
  for (const {name, kind, columns} of qualified.length > 0 ? qualified : objects) {
    if ((kind === 'secret') !== of_secret || (of_table && kind === 'function')) continue;
    if (!dotted) found.set(name, kind);
    if (of_table || kind === 'function' || !lower.includes(name.toLowerCase())) continue;
    for (const column of columns) found.set(column.name, `${column.type} in ${name}`);
  }
  const written = (/** @type {string} */ name) =>
      (of_secret                                                          ? name.replaceAll('\'', '\'\'') :
           /^[a-z_]\w*$/i.test(name) && !keywords.has(name.toUpperCase()) ? name :
                                                                            `\`${name.replaceAll('`', '``')}\``);
  return [...found]
      .filter(([name]) => name !== typed && name.toLowerCase().startsWith(typed.toLowerCase()))
      .sort()
      .slice(0, MOST)
      .map(([name, detail]) => ({name, detail, text: written(name), from: caret - typed.length}));
}
