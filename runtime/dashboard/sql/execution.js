// Executes statements on the cluster's catalog, or a query over its views. It takes the place of a preview on the page.
import {bullets, h, message_of, redraw, refresh, request, table} from '../base/base.js';

const TIMEOUT_MS = 3_600_000;  // ALTER MATERIALIZED VIEW waits for its backfill

export class Execution {
  status = 'executing';
  message = 'Executing…';
  /** @type {Api.Query | undefined} */ #result;

  /** @param {string} sql */
  constructor(sql) {
    request('POST', 'query', {sql}, {timeout_ms: TIMEOUT_MS})
        .then(
            (result) => {
              this.#result = result;
              Object.assign(this, {status: 'finished', message: 'Done.'});
            },
            (error) => Object.assign(this, {status: 'failed', message: message_of(error)}))
        .finally(() => {
          refresh();
          redraw();
        });
  }

  view() {
    const {columns = [], rows = [], notices = []} = this.#result ?? {};
    return [
      h('div', {role: 'status', class: this.status === 'failed' ? 'note wrong' : 'quiet'}, this.message, bullets(notices)),
      rows.length > 0 && h('div.card.output', null, table({
                             rows,
                             per_page: 20,
                             columns: columns.map(({name}, i) => ({title: name, class: 'wrap', cell: (row) => String(row[i] ?? 'NULL')}))
                           })),
    ];
  }
}
