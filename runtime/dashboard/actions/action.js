// An action on the server, from request to outcome. Requests are retried while no server responds, and take effect once.
import { ApiError, bullets, message_of, redraw, refresh, request, sleep, span } from '../base/base.js';

const RETRY_TIMEOUT_MS = 30_000;  // an election takes seconds
const REQUEST_TIMEOUT_MS = 600_000;  // a busy server may need minutes to plan an upgrade
const POLL_MS = 300;  // the interval at which progress is polled
const DONE_SHOWN_MS = 20_000;  // how long a closed action's success is shown; a failure stays until it is seen

/** The actions that are in progress or whose outcome the user has not seen, by title. @type {Map<string, Action>} */
export const unseen = new Map();
/** A request keeps its idempotency key until its outcome is known, also from one dialog to the next. @type {Map<string, string>} */
const keys = new Map();

/** True if the failed request may still have taken effect. @param {unknown} error */
const is_lost = (error) => error instanceof ApiError && [0, 502, 503, 504].includes(error.status);

/**
 * @typedef {(action: Action) => Promise<Child | void>} Work returns the outcome, or nothing to stay on the form; throws on failure
 * @typedef {{ title: string, verb: string | (() => string), form: (action: Action) => Child, run: Work, danger?: boolean }} ActionProps
 */

export class Action {
  busy = false;
  shown = false;
  error = '';
  /** @type {import('./consents.js').Demand[]} */ error_terms = [];
  /** @type {Child} */ progress;
  /** @type {Child} */ outcome;
  #lost_response = false;

  /** @param {ActionProps} props */
  constructor(props) { this.props = props; }

  /** @param {Child} progress */
  say(progress) {
    this.progress = progress;
    redraw();
  }

  /** @param {Work} [work] */
  async start(work = this.props.run) {
    if (this.busy || this.outcome) return;
    unseen.set(this.props.title, Object.assign(this, { busy: true, error: '', error_terms: [] }));
    this.say('Sending the request…');
    try {
      this.outcome = await work(this) ?? undefined;
    } catch (error) {
      this.error = message_of(error) + (is_lost(error) ? '. The request may have succeeded; it is safe to retry.' : '');
      this.error_terms = /** @type {ApiError} */ (error).body?.details?.terms ?? [];
    }
    this.busy = false;
    this.say(undefined);
    refresh();
    if (this.outcome) sleep(DONE_SHOWN_MS).then(() => this.seen());
  }

  seen() {
    if (unseen.get(this.props.title) === this) unseen.delete(this.props.title);
  }

  /**
   * Sends a request, and retries while no server responds or the server asks for a retry.
   * @param {string} path @param {unknown} [body] absent: a GET
   * @param {() => Promise<unknown>} [earlier] looks up the result of a request whose response was lost @returns {Promise<any>}
   */
  async ask(path, body, earlier) {
    const timeout_ms = body instanceof Blob ? 2 * REQUEST_TIMEOUT_MS : body ? REQUEST_TIMEOUT_MS : undefined;
    for (const until = performance.now() + RETRY_TIMEOUT_MS; ; await sleep(1000)) {
      try {
        return (this.#lost_response && await earlier?.()) || await request(body ? 'POST' : 'GET', path, body, { timeout_ms });
      } catch (error) {
        this.#lost_response ||= is_lost(error);
        if (!(is_lost(error) || (error instanceof ApiError && error.body?.retry)) || performance.now() > until) throw error;
        this.say(`Retrying: ${message_of(error)}`);
      }
    }
  }

  /**
   * Posts a request with its idempotency key, and follows it to its outcome.
   * @template T @param {string} path @param {object} body @param {(answer: any) => Promise<T>} follow
   */
  async once(path, body, follow) {
    const text = path + JSON.stringify(body), key = keys.get(text) ?? crypto.getRandomValues(new Uint32Array(4)).join('-');
    keys.set(text, key);
    const outcome = await follow(await this.ask(path, { ...body, token: key }));
    keys.delete(text);
    return outcome;
  }

  /** Polls a job until `progress` returns nothing. @param {Api.Job} job @param {(job: Api.Job) => Child} progress */
  async follow_job(job, progress) {
    for (let text; (text = progress(job)); job = await this.ask(`jobs/${job.id}`)) {
      this.say(text);
      await sleep(POLL_MS);
    }
    return job;
  }

  /** @param {Api.Job} job @param {Api.Change} change */
  async follow_change(job, change) {
    const { id } = change;
    while (!change.ended_ms) {
      this.say(`Change ${id}, ${change.what}: ${change.states.join(' → ')}… ${change.message}`);
      await sleep(POLL_MS);
      /** @type {{ changes: Api.Change[] }} */
      const { changes } = await this.ask(`jobs/${job.id}/changes`);
      const found = changes.find((one) => one.id === id);
      if (!found && changes[0]?.id > id) throw new Error(`Change ${id} is no longer in the job’s history.`);
      change = found ?? change;
    }
    return change;
  }

  /** Applies a change and returns a description of the outcome. @param {Api.Job} job @param {object} body */
  async change(job, body) {
    const { id, what, status, message, pause_ms, notes } =
      await this.once(`jobs/${job.id}/changes`, body, (change) => this.follow_change(job, change));
    if (status !== 'done') throw new Error(`Change ${id}, ${what}, was rolled back: ${message}`);
    return [`Change ${id} is done: ${what}.`, pause_ms ? ` The job was paused for ${span(pause_ms)}.` : '', bullets(notes)];
  }
}
