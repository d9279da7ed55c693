// Confirmations for dropping state or changing its meaning. The server says which ones it needs in the notes of a dry run, and in the
// terms of a refusal.
import { checkbox, h } from '../base/base.js';

/** @typedef {{ consent?: string, subject?: string }} Demand */

/** @type {Record<string, string | undefined>} */
const FLAGS = { accept: 'accept', drop_state: 'drop-state', drop_if_stored: 'drop-state' };

/** @type {Record<string, string | undefined>} */
const CONTROLS = {
  accept: 'check the box below', drop_state: 'check the box below', drop_if_stored: 'dropping it (confirm below)',
  backfill_on: 'set Backfill to “On, including all sinks”', backfill_retained: 'set Backfill to “From the remaining history”',
};

/**
 * Returns the text of a note with the dialog's controls in place of the phrases that the server lists.
 * @param {Api.Note} note @param {Record<string, string>} controls
 */
export const without_flags = ({ text }, controls) =>
  Object.entries(controls).reduce((shown, [phrase, control]) => shown.replace(phrase, () => CONTROLS[control] ?? phrase), text);

const LABELS = {
  state: {drop: 'Drop this state: ', keep: 'Keep this state although its meaning changes: '},
  view: {drop: 'Drop the rows of this view: ', keep: 'Continue without recomputing the earlier rows of this view: '},
};

export class Consents {
  /** @type {Map<string, { flag: string, state: string, given: boolean }>} */ #all = new Map();

  /** A checkbox for each of these and of earlier demands. @param {Demand[]} demands @param {() => void} [drops_changed] */
  fields(demands, drops_changed) {
    for (const { consent = '', subject: state = '' } of demands) {
      const flag = FLAGS[consent];
      if (flag && !this.#all.has(`${flag} ${state}`)) this.#all.set(`${flag} ${state}`, { flag, state, given: false });
    }
    return [...this.#all.values()].map((consent) => {
      const drops = consent.flag === 'drop-state';
      const view = /^view\/([^/]+)$/.exec(consent.state)?.[1], label = LABELS[view ? 'view' : 'state'][drops ? 'drop' : 'keep'];
      return checkbox(h('span', null, label, h('b', null, view ?? consent.state)), consent.given, (given) => {
        consent.given = given;
        if (drops) drops_changed?.();
      });
    });
  }

  /** Whether the user has accepted every change of meaning that these notes ask about. @param {Api.Note[]} notes */
  accepts_all(notes) {
    return notes.every(({ consent, subject }) => consent !== 'accept' || this.#all.get(`accept ${subject}`)?.given);
  }

  /** Returns the states for which the user has confirmed this flag. @param {'accept' | 'drop-state'} flag */
  given(flag) {
    const states = [...this.#all.values()].filter((one) => one.given && one.flag === flag).map(({ state }) => state);
    return states.length > 0 ? states : undefined;
  }
}
