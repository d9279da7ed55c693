// The script in the editor, and the server's check of it. It may hold passwords, so it is never in the URL or the browser's storage.
import { job_label, message_of, redraw, request, sleep } from '../base/base.js';

const STARTER = `-- Generates 20 random orders per second. Click Preview to run it.
CREATE TABLE orders (
\x20 shop_id INT,
\x20 amount DECIMAL(5, 2),
\x20 ts TIMESTAMP(3),
\x20 WATERMARK FOR ts AS ts
) WITH (
\x20 'connector' = 'datagen', 'rows-per-second' = '20',
\x20 'fields.shop_id.min' = '1', 'fields.shop_id.max' = '4'
);

-- Once the job is submitted, its views are under Results.
CREATE MATERIALIZED VIEW sales_by_shop AS
SELECT shop_id, SUM(amount) AS sales, COUNT(*) AS orders
FROM orders GROUP BY shop_id;

CREATE MATERIALIZED VIEW sales_over_time AS
SELECT window_end, shop_id, SUM(amount) AS sales
FROM TABLE(TUMBLE(TABLE orders, DESCRIPTOR(ts), INTERVAL '5' SECOND))
GROUP BY window_start, window_end, shop_id;
`;
const TYPING_MS = 300;  // a pause after which the script is checked
const RETRY_MS = 3000;  // after a check that the server did not respond to

/** `kept` is the text as last loaded or saved; `job` is the id of the job that it was loaded from. */
export const draft = { script: STARTER, kept: STARTER, name: 'sql', options: new Map(), job: 0 };

/** @type {{ request: string, script: string, info?: Api.Script, error?: string } | undefined} */
let checked;
/** @type {Api.Script | undefined} */
let planned;
let checking = false;

export const script_request = () => ({ script: draft.script, name: draft.name,
  options: Object.fromEntries([...draft.options].filter(([name, value]) => value && draft.script.includes(`\${${name}}`))) });

/** @param {string} wanted the request, unless the user keeps typing @param {AbortSignal} gone */
async function check(wanted, gone) {
  checking = true;
  await sleep(checked?.error ? RETRY_MS : TYPING_MS);
  const body = script_request(), { script } = body;
  if (!gone.aborted && wanted === JSON.stringify(body)) {
    checked = await request('POST', 'sql/check', body, { timeout_ms: 120_000 }).then((info) => ({ request: wanted, script, info }),
      (error) => ({ request: error.status === 400 || error.status === 413 ? wanted : '', script, error: message_of(error) }));
    if (checked?.info?.errors.length === 0) planned = checked.info;
  }
  checking = false;
  redraw();
}

/**
 * Returns the last check, which is repeated until it is `current`. `planned` is the last one without errors.
 * @param {AbortSignal} gone
 */
export function watch_check(gone) {
  const wanted = JSON.stringify(script_request()), current = checked?.request === wanted;
  if (!current && !checking) check(wanted, gone);
  return { ...checked, current, planned };
}

/** @param {string} script @param {string} name @param {Api.Job} [job] */
function replace(script, name, job) {
  const text = script.replace(/\r\n?/g, '\n');
  if (draft.script !== draft.kept && !confirm('Replace the script in the editor? Unsaved changes will be lost.')) return;
  Object.assign(draft, { script: text, kept: text, name, options: new Map(Object.entries(job?.options ?? {})), job: job?.id ?? 0 });
}

/** @param {Input} event of a file field */
export async function open_file({ target }) {
  const file = target.files?.[0];
  if (file) replace(await file.text(), file.name.replace(/\.sql$/i, ''));
  target.value = '';
}

/** Loads a job's script, or the definitions of its stored views. Resolves to a notice for the user. @param {string} id @param {AbortSignal} gone */
export async function open_job(id, gone) {
  const job = await request('GET', `jobs/${id}`), { script, masked } = await request('GET', `bundles/${job.bundle}/description`);
  const { objects = [] } = await request('GET', 'catalog').catch(() => ({}));
  const views = objects.filter((/** @type {Api.CatalogObject} */ view) => view.job === job.id && view.definition);
  if (views.length > 0) {
    const statements = views.map((/** @type {Api.CatalogObject} */ view) => `${view.definition?.replace(/^CREATE/, 'ALTER')}\n;\n`);
    if (!gone.aborted) replace(statements.join('\n'), job.name);
    return `${job_label(job)} maintains views of the cluster’s catalog. Edit a statement, select it, and choose Execute.`;
  }
  if (script === undefined) return `${job_label(job)} is not a SQL script.`;
  if (!gone.aborted) replace(script, job.name, job);
  return masked ? 'Passwords are masked with asterisks. Enter them again, or use password.from-environment.' : '';
}

export function save_file() {
  const href = URL.createObjectURL(new Blob([draft.script], { type: 'application/sql' }));
  Object.assign(document.createElement('a'), { href, download: `${draft.name}.sql` }).click();
  URL.revokeObjectURL(href);
  draft.kept = draft.script;
}

addEventListener('beforeunload', (event) => {
  if (draft.script !== draft.kept && navigator.userActivation.hasBeenActive) event.preventDefault();
});
