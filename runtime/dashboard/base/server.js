// The identity and the features of the server that serves this page.
import { request, token, watch } from './api.js';

/** @param {Api.Server | undefined} previous @param {AbortSignal} signal @returns {Promise<Api.Server | undefined>} */
async function load(previous, signal) {
  const sent = token.text, answer = await request('GET', 'server', undefined, { signal });
  if (answer.authorized) return answer;
  if (sent === token.text) token.wanted = true;
  return previous;
}

/** Returns the server's description, or `undefined` until the server has responded and accepted the token. */
export const server = () => watch('server', { every_ms: 30_000, load }).data;

/** The job option that names the developer who owns the job. */
export const OWNER = 'weir-owner';

export const is_admin = () => (server()?.role ?? 'admin') === 'admin';

/** Whether the user may change the job, and see its script, options, logs and records. @param {Api.Job} job */
export const owns = (job) => is_admin() || (server()?.role === 'developer' && job.options[OWNER] === server()?.user);

/** Whether the server has the feature, and the user's role may use it. @param {string} feature */
export const can = (feature) => Boolean(server()?.features?.includes(feature)) && (server()?.role !== 'reader' || feature === 'query');

/** Returns the last known nodes of the cluster. @returns {Api.Node[]} */
export const known_nodes = () => (server()?.kind === 'cluster' && watch('nodes', { every_ms: 5000, quiet: true }).data?.nodes) || [];

/** Returns the jobs that have not ended, newest first. @returns {Api.Job[] | undefined} */
export const live_jobs = () => watch('jobs').data?.jobs.filter((/** @type {Api.Job} */ job) => !job.ended_ms).reverse();
