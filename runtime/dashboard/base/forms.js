// Form controls. The values that the user has entered are kept in a Map, keyed by field name.
import { h } from './dom.js';

/** @typedef {(string | number | (string | number)[])[]} Choices values, or pairs of a value and its label */

const SECRET = /pass|secret|token|credential|jaas|(?:api|access|private)[-_.]?key/i;
export const VERBATIM = { autocomplete: 'off', autocapitalize: 'off', autocorrect: 'off', spellcheck: 'false' };

/** @param {Choices} choices @param {(value: string) => void} choose @param {Record<string, unknown>} props with the `value` */
export const dropdown = (choices, choose, props) => h('select',
  { ...props, onchange: (/** @type {Input} */ { target }) => choose(target.value) },
  choices.map((one) => [one].flat()).map(([value, label = value]) => h('option', { key: value, value }, label)));

/** @param {string} label @param {Child} control @param {string} [help] */
export const labelled = (label, control, help) => h('label.field', { key: label }, label, control, help && h('small', null, help));

/**
 * A text field, or a dropdown if there are `choices`.
 * @param {string} label @param {Map<string, string>} values @param {string} name
 * @param {{ help?: string, choices?: Choices, tag?: string, changed?: (value: string) => void, [prop: string]: unknown }} [props]
 */
export function field(label, values, name, { help, choices, tag = 'input', changed, ...props } = {}) {
  const common = { name, value: values.get(name) ?? '', ...props };
  /** @param {string} value */
  const take = (value) => {
    values.set(name, value);
    changed?.(value);
  };
  return labelled(label, choices ? dropdown(choices, take, common)
    : h(tag, { ...VERBATIM, ...common, oninput: (/** @type {Input} */ { target }) => take(target.value) }), help);
}

/** @param {Api.Option} option @param {Map<string, string>} values */
function option_field({ name, kind, help, default_value, choices = [] }, values) {
  const listed = kind === 'flag' ? ['true', 'false'] : choices, unset = default_value ? `default (${default_value})` : '';
  return field(name, values, name, listed.length > 0
    ? { help, choices: [...new Set([values.get(name) ?? '', ...listed])].map((one) => [one, one || unset]) }
    : { help, placeholder: default_value, type: SECRET.test(name) && 'password' });
}

/** A field for each option of a job. @param {Api.Option[]} options @param {Map<string, string>} values */
export const option_fields = (options, values) => options.length > 0
  && h('div.fields', null, options.map((option) => option_field(option, values)));

/** @param {Child} label @param {unknown} checked @param {(checked: boolean) => unknown} set */
export const checkbox = (label, checked, set) => h('label.check', null,
  h('input', { type: 'checkbox', checked, onchange: (/** @type {Input} */ { target }) => set(target.checked) }), label);

/** @param {unknown} paused @param {() => void} toggle */
export const pause_button = (paused, toggle) => h('button', { class: paused && 'on', onclick: toggle }, paused ? 'Resume' : 'Pause');
