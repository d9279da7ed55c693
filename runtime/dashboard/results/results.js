// The read-only results page: lists the views and streams, or shows the one that the URL selects.
import { unseen_actions } from '../actions/action_dialog.js';
import {
  can, dropdown, h, job_label, labelled, link, live_jobs, mount, owns, pending, place, quiet, set_query, set_title, watch,
} from '../base/base.js';
import { QueryBox, quoted, watch_views } from './queries.js';
import { result } from './result.js';

/** @param {'view' | 'stream'} kind @param {string} name @param {Api.Job} job @param {string} note */
const tile = (kind, name, job, note) => h('li', null,
  h('a.card', { href: link(['results'], { [kind]: name, job: job.name, id: job.id }), title: name },
    h('b.clamp', null, name), h('small.clamp', null, note)));

/** @param {Api.Job[]} jobs in the order in which their views are listed */
function view_list(jobs) {
  const watched = watch_views();
  if (!watched.data) return pending(watched);
  const { rows } = watched.data;
  const views = jobs.flatMap((job) => rows.filter(([, id]) => Number(id) === job.id).map(([name]) => ({ name: name ?? '', job })));
  if (views.length === 0) return quiet('No running job has a view. Define one with CREATE MATERIALIZED VIEW.');
  return [h('ul.tiles', null, views.map(({ name, job }) => tile('view', name, job, job_label(job)))),
    mount(QueryBox, `SELECT * FROM ${quoted(views[0].name)} LIMIT 100`)];
}

/** @param {Api.Job[]} jobs @param {Api.Job} job */
function stream_list(jobs, job) {
  /** @type {Api.Flow | undefined} */
  const plan = watch(`jobs/${job.id}/plan`, { every_ms: 5000 }).data;
  return [
    h('div.axes', null,
      labelled('Job', dropdown(jobs.map((one) => [one.id, job_label(one)]), (id) => set_query({ id }), { value: job.id }))),
    h('ul.tiles', null, plan?.vertices.flatMap(({ operators }) => operators)
      .map(({ name, kind }) => tile('stream', name, job, kind === 'sink' ? 'sink input' : kind))),
  ];
}

/** @param {string} title @param {Child} content */
const part = (title, content) => h('section.stack', null, h('h2', null, title), content);

function lists() {
  const jobs = live_jobs(), job = jobs?.find(({ id }) => String(id) === place().query.id) ?? jobs?.[0];
  set_title('Results');
  return [
    h('div.top', null, h('h1', null, 'Results'), unseen_actions()),
    !jobs ? pending(watch('jobs')) : !job ? quiet('No job is running.') : [
      can('query') && part('Materialized views', view_list([...new Set([job, ...jobs])])),
      can('tap') && jobs.some(owns) && part('Streams', stream_list(jobs.filter(owns), [job, ...jobs].filter(owns)[0])),
    ],
  ];
}

export const results_page = () => result() || lists();
