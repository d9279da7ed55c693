// The panel with a stream's live records on a job's page.
import { count, dropdown, h, link, mount, nothing, pause_button, quiet, warning } from '../base/base.js';
import { RowTable, filter_box } from './row_table.js';
import { filtered } from './rows.js';
import { Sample } from './sample.js';

const FILTER_RATE = 200;  // records per second; higher, because a filter discards most of them

/** @type {Component<{ job: Api.Job, stream: string, streams: string[], choose: (stream?: string) => void }>} */
export function Records() {
  let sample = new Sample(''), paused = false, filter = '', revealed = '';
  /** @param {Element} panel */
  const drawn = (panel) => {
    if (revealed !== sample.stream) panel.scrollIntoView({ block: 'nearest' });
    revealed = sample.stream;
  };
  return ({ job, stream, streams, choose }) => {
    if (sample.stream !== stream) [sample, paused] = [new Sample(stream), false];
    const runs = job.status === 'running', error = runs && !paused && sample.follow(job.id, filter ? FILTER_RATE : undefined).error;
    const { table } = sample, rows = filtered(table, filter);
    return h('section.card.records', { 'aria-label': 'Live records', drawn },
      h('header', null, h('h2', null, 'Records of ', dropdown(streams, choose, { 'aria-label': 'Stream', value: stream })),
        h('div.buttons', null, filter_box(filter, (text) => { filter = text; }), pause_button(paused, () => { paused = !paused; }),
          h('a.button', { href: link(['results'], { job: job.name, id: job.id, stream }) }, 'Chart'),
          h('button', { onclick: () => choose() }, 'Close'))),
      quiet(sample.notes(), paused && ' Paused.', !runs && ` The job is ${job.status}.`,
        filter && ` ${count(rows.length, 'match', 'matches')}.`),
      error && warning(error.message),
      rows.length > 0 ? mount(RowTable, { table: { ...table, rows }, page: 10, hold: () => { paused = true; } })
        : table.rows.length === 0 && runs && !error && nothing('No records since this panel was opened.'));
  };
}
