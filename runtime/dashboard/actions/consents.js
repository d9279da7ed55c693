// Confirmations for dropping state or changing its meaning. They are parsed from the command-line flags in the server's notes.
import { checkbox, h } from '../base/base.js';

const ASKED = /--(accept|drop-state) '(.+?)'(?=$|\. )/g;

/** Rewords a note that names command-line flags. @param {string} note */
export const without_flags = (note) =>
    note.replace(/; to (continue anyway|confirm that), pass --(accept|drop-state) '.+?'(?=$|\. )/g, ' (confirm below)')
        .replace(/: if it has \w+, the job cannot be restored without --drop-state '.+?'(?=$|\. )/g, ' (confirm below)')
        .replace('pass --backfill on', 'set Backfill to “On, including all sinks”')
        .replace('pass --backfill retained', 'set Backfill to “From the remaining history”');

const LABELS = {
  state: {drop: 'Drop this state: ', keep: 'Keep this state although its meaning changes: '},
  view: {drop: 'Drop the rows of this view: ', keep: 'Continue without recomputing the earlier rows of this view: '},
};

export class Consents {
  /** @type {Map<string, { flag: string, state: string, given: boolean }>} */ #all = new Map();

  /** A checkbox for each consent that these or earlier texts ask for. @param {string[]} texts @param {() => void} [drops_changed] */
  fields(texts, drops_changed) {
    for (const [whole, flag, state] of texts.flatMap((text) => [...text.matchAll(ASKED)])) {
      if (!this.#all.has(whole)) this.#all.set(whole, { flag, state, given: false });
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

  /** Whether the user has accepted every change of meaning that these notes ask about. @param {string[]} notes */
  accepts_all(notes) {
    return notes.flatMap((note) => [...note.matchAll(ASKED)]).every(([whole, flag]) => flag !== 'accept' || this.#all.get(whole)?.given);
  }

  /** Returns the states for which the user has confirmed this flag. @param {'accept' | 'drop-state'} flag */
  given(flag) {
    const states = [...this.#all.values()].filter((one) => one.given && one.flag === flag).map(({ state }) => state);
    return states.length > 0 ? states : undefined;
  }
}
