// Ranks and labels the health of jobs and nodes. The diagnosis text itself always comes from the API.
import { NONE, age, capital, count, h, level, sentence, span } from '../base/base.js';

/** @type {Record<string, ['bad' | 'slow' | 'well', string]>} */
const LEVELS = { failed: ['bad', 'Failed'], stuck: ['bad', 'Stuck'], slow: ['slow', 'Slow'], warning: ['slow', 'Warning'],
  ok: ['well', 'Healthy'] };

/** @param {Api.Job} job @returns {Api.Health} */
export const health_of = (job) => job.health ?? { level: job.status === 'failed' ? 'failed' : 'unknown',
  sentence: job.message || job.status, facts: [], message_in: 'sentence' };

/** "2 of 9 jobs need attention". @param {number} wrong @param {number} all @param {string} noun */
export const attention = (wrong, all, noun) =>
  `${all > 1 ? `${wrong} of ${count(all, noun)}` : `The ${noun}`} ${wrong === 1 ? 'needs' : 'need'} attention`;

/** Returns the severity: 0 is worst, and 4 means no problem. @param {Api.Health} health */
export const rank = ({ level: name }) => (name in LEVELS ? Object.keys(LEVELS).indexOf(name) : 4);

/** Returns the nodes that have a problem, worst first. @param {Api.Node[]} nodes */
export const with_problems = (nodes) => nodes.flatMap((node) => (node.problem ? [{ ...node, problem: node.problem }] : []))
  .sort((a, b) => rank(a.problem) - rank(b.problem));

/** @param {Api.Health} health @param {string} status */
export const shape_and_word = (health, status) => {
  const [shape, word] = LEVELS[health.level] ?? ['idle', ''];
  return /** @type {const} */ ([shape, word && status === 'running' ? word : capital(status)]);
};

/**
 * "Slow for 23 min".
 * @param {Api.Health} health @param {string} status of the job or node @param {number} now @param {number} [ended_ms]
 */
export function badge(health, status, now, ended_ms) {
  const [shape, word] = shape_and_word(health, status), since = health.cause && health.since_ms;
  return level(shape, ended_ms ? `${word} ${age(ended_ms, now)} ago` : since ? `${word} for ${age(since, now)}` : word);
}

/** Renders a diagnosis from the API. CSS capitalizes it unless it begins with a name. @param {string} text */
export const diagnosis = (text) => h('span.said', { class: /^[a-z]+[ :,]|^[a-z]+$/.test(text) && 'capital' }, sentence(text));

/** @param {Api.Lag | undefined} lag */
export function lag_text(lag) {
  if (lag?.seconds !== undefined && lag.seconds >= 1) return span(lag.seconds * 1000);
  if (lag?.records !== undefined) return lag.records > 0 ? count(lag.records, 'rec', 'rec') : 'none';
  return lag?.seconds === undefined ? NONE : '<1\u00a0s';
}
