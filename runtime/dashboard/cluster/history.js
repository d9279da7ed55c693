// A job's history, fetched once and then extended by the newest steps.
import { request, watch } from '../base/base.js';

const HOUR_MS = 3600e3;
const OVERLAP_MS = 30e3;  // steps and events can be recorded late, so the newest are fetched again
const EXTENSIONS = 24;  // incremental fetches between full ones; a new leader may have different samples

/** @param {Api.History} history */
export const length_of = ({ series }) => Object.values(series)[0]?.length ?? 0;

/** @param {Api.History} history */
export const end_of = (history) => history.from_ms + (length_of(history) - 1) * history.step_ms;

/** @param {Api.History} old @param {Api.History} fresh @param {number} from the requested start of `fresh` @returns {Api.History} */
export function extend(old, fresh, from) {
  const events = [...old.events.filter(({ at_ms }) => at_ms < from), ...fresh.events.filter(({ at_ms }) => at_ms >= from)];
  if (length_of(fresh) === 0) return { ...old, events };
  const { step_ms } = fresh, from_ms = Math.max(old.from_ms, end_of(fresh) - HOUR_MS);
  /** @param {Api.History} history @param {string} name @param {number} ms */
  const at = (history, name, ms) => history.series[name]?.[(ms - history.from_ms) / step_ms];
  const times = Array.from({ length: (end_of(fresh) - from_ms) / step_ms + 1 }, (_, i) => from_ms + i * step_ms);
  const series = Object.keys({ ...old.series, ...fresh.series }).map((name) =>
    [name, times.map((ms) => at(fresh, name, ms) ?? at(old, name, ms) ?? null)]);
  return { ...fresh, from_ms, events, series: Object.fromEntries(series) };
}

/**
 * Polls the history of a job.
 * @param {number} job @param {Api.Vertex | undefined} vertex its series are fetched too @returns {Api.History | undefined}
 */
export function watch_history(job, vertex) {
  /** @param {{ history: Api.History, turn: number } | undefined} last @param {AbortSignal} signal */
  const load = async (last, signal) => {
    const old = last && last.turn < EXTENSIONS && length_of(last.history) > 0 ? last : undefined,
      from = old ? end_of(old.history) - OVERLAP_MS : 0;
    const fresh = await request('GET', `jobs/${job}/history?from=${from}${vertex ? `&vertex=${vertex.id}` : ''}`, undefined, { signal });
    return old ? { history: extend(old.history, fresh, from), turn: old.turn + 1 } : { history: fresh, turn: 0 };
  };
  return watch(`history ${job} ${vertex?.id} ${vertex?.name}`, { every_ms: 2500, load }).data?.history;
}
