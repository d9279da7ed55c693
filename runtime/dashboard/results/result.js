// The live chart or table of one view, stream or query. The URL refers to the job by name, so it also works for a later job.
import {
  can, checkbox, exact, h, job_label, link, live_jobs, mount, pause_button, pending, place, quiet, refresh, set_query, set_title, span,
  watch,
} from '../base/base.js';
import { Picture } from './picture.js';
import { QueryBox, quoted, read_query, read_view, watch_views } from './queries.js';
import { Sample } from './sample.js';

/** @typedef {'view' | 'stream' | 'query'} Kind */

/**
 * Returns the job that the URL refers to: by id while it runs, otherwise the newest with that name.
 * @param {Api.Job[]} jobs newest first
 */
function selected_job(jobs) {
  const { job: name, id } = place().query, named = jobs.filter((job) => !name || job.name === name);
  return named.find((job) => String(job.id) === id) ?? named[0];
}

/** The rows of a result. The last rows are kept while their job is not running. */
class Feed {
  /** @type {Api.Job | undefined} */ job;
  /** @type {import('./queries.js').Read | undefined} */ read;
  #took_ms = 0;

  /** @param {Kind} kind @param {string} name of the view or stream, or the query */
  constructor(kind, name) {
    this.kind = kind;
    this.name = name;
    this.sample = kind === 'stream' ? new Sample(name) : undefined;
  }

  get table() { return (this.sample ?? this.read)?.table; }

  /** Polls as long as every render calls it. @param {Api.Job[]} jobs @returns {string | undefined} an error message */
  follow(jobs) {
    const { kind, name, sample } = this, views = kind === 'view' ? watch_views() : undefined;
    if (kind === 'query') return this.#poll('query', (_, signal) => read_query(name, signal));
    if (views && !views.data) return views.error?.message;
    const owners = views?.data?.rows.filter(([view]) => view === name).map(([, id]) => Number(id));
    const job = this.job = selected_job(jobs.filter(({ id }) => owners?.includes(id) ?? true));
    const wanted = [place().query.job && `is named ${place().query.job}`, views && 'has this view'].filter(Boolean).join(' and ');
    if (!job) return wanted ? `No running job ${wanted}.` : 'No job is running.';
    if (job.status !== 'running') return `${job_label(job)} is ${job.status}.`;
    if (sample) return sample.follow(job.id).error?.message;
    return this.#poll(`view ${job.id}`, (previous, signal) => read_view(`job_${job.id}.${quoted(name)}`, previous, signal));
  }

  /** @param {string} key @param {(previous: Feed['read'], signal: AbortSignal) => Promise<Feed['read']>} read */
  #poll(key, read) {
    /** @type {typeof read} */
    const load = (previous, signal) => {
      const began = performance.now();
      return read(previous, signal).finally(() => { this.#took_ms = performance.now() - began; });
    };
    // A slow query is polled less often, to limit the load on the node.
    const { data, error, stale } = watch(`${key} ${this.name}`, { quiet: true, every_ms: Math.max(1000, 4 * this.#took_ms), load });
    this.read = data ?? this.read;
    return error?.message ?? (stale ? 'The server is slow to respond.' : undefined);
  }

  notes() {
    if (!this.read) return this.sample?.notes();
    const { table: { rows }, answer: { cuts, notices }, cut = '' } = this.read, age_ms = Math.max(...cuts.map((one) => one.age_ms));
    return [`${exact(rows.length)} ${rows.length === 1 ? 'row' : 'rows'}`, cuts.length > 0 && `, as of a checkpoint ${span(age_ms)} old`,
      `. ${cut} ${notices.join(' ')}`];
  }
}

/** @type {Component<[Kind, string]>} */
function Result([kind, name]) {
  const feed = new Feed(kind, name), title = kind === 'query' ? 'Query' : name;
  let paused = false;
  /** @param {Rows.Settings} changes */
  const set = (changes) => {
    set_query(changes);
    if (feed.read?.large || 'live' in changes) refresh();
  };
  return () => {
    const settings = place().query, jobs = live_jobs(), trouble = jobs && !paused && feed.follow(jobs), { job, table } = feed;
    set_title(title);
    return [
      h('div.top', null,
        h('h1', null, title, ' ', job && h('a.quiet', { href: link(['jobs', job.id]) }, `${kind} of ${job_label(job)}`)),
        h('div.buttons', null,
          kind !== 'stream' && checkbox('Read uncommitted', settings.live, (on) => set({ live: on ? '1' : undefined })),
          pause_button(paused, () => { paused = !paused; }))),
      h('div.stack', null, kind === 'query' && mount(QueryBox, name),
        trouble && h('p.note.wrong', { role: 'status' }, trouble, Boolean(table?.rows.length) && '\nShowing the last rows received.'),
        !table ? !trouble && pending(watch('jobs')) : h('div.card.stack', null,
          mount(Picture, { table, settings, set, hold: feed.sample && (() => { paused = true; }) }), quiet(feed.notes()))),
    ];
  };
}

/** Renders the result that the URL selects, if there is one and this server supports it. */
export function result() {
  const { query } = place(), kind = /** @type {Kind[]} */ (['view', 'stream', 'query']).find((one) => query[one]);
  return kind && can(kind === 'stream' ? 'tap' : 'query')
    && mount(Result, [kind, query[kind] ?? ''], JSON.stringify([kind, query[kind], query.job, query.id]));
}
