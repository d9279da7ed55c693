// Confirmations for dropping state or changing its meaning. They are parsed from the command-line flags in the server's notes.
import { checkbox, h } from '../base/base.js';

const ASKED = /--(accept|drop-state) '(.+?)'(?=$|\. )/g;

export class Consents {
  /** @type {Map<string, { flag: string, state: string, given: boolean }>} */ #all = new Map();

  /** A checkbox for each consent that these or earlier texts ask for. @param {string[]} texts @param {() => void} [drops_changed] */
  fields(texts, drops_changed) {
    for (const [whole, flag, state] of texts.flatMap((text) => [...text.matchAll(ASKED)])) {
      if (!this.#all.has(whole)) this.#all.set(whole, { flag, state, given: false });
    }
    return [...this.#all.values()].map((consent) => {
      const drops = consent.flag === 'drop-state';
      const label = drops ? 'Drop this state: ' : 'Keep this state although its meaning changes: ';
      return checkbox(h('span', null, label, h('b', null, consent.state)), consent.given, (given) => {
        consent.given = given;
        if (drops) drops_changed?.();
      });
    });
  }

  /** Returns the states for which the user has confirmed this flag. @param {'accept' | 'drop-state'} flag */
  given(flag) {
    const states = [...this.#all.values()].filter((one) => one.given && one.flag === flag).map(({ state }) => state);
    return states.length > 0 ? states : undefined;
  }
}
