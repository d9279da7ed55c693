// The dialog of an action: a form, then progress, then the outcome or the error. Closing it does not cancel the action.
import { close_dialog, h, mount, open_dialog } from '../base/base.js';
import { Action, unseen } from './action.js';

/** Scrolls a response into view, because on a small screen it is below the dialog's edge. @param {Element} answer */
export const reveal = (answer) => answer.closest('dialog')?.scrollBy(0, answer.getBoundingClientRect().top - 40);

/**
 * A button can change its meaning between the two clicks of a double click, or while Enter is held down.
 * @param {MouseEvent & KeyboardEvent} event
 */
function ignore_repeat(event) {
  if (event.detail > 1 || (event.repeat && event.key === 'Enter')) event.preventDefault();
}

/** @type {Component<Action>} */
function ActionForm(action, gone) {
  const { verb, form, danger } = action.props;
  /** @type {Element | null} the element that had the focus when the work began */
  let focused = null;
  action.shown = true;
  gone.addEventListener('abort', () => { action.shown = false; });
  /** Fields lose the focus while they are disabled, and get it back when the work ends. @param {HTMLFormElement} element */
  const drawn = (element) => {
    if (action.busy || !focused) return;
    const control = element.contains(focused) ? focused : element.querySelector(':enabled:not(fieldset)');
    if (control instanceof HTMLElement) control.focus({ preventScroll: true });
    focused = null;
  };
  return ({ busy, outcome, progress, error }) => {
    if (busy) focused ??= document.activeElement;
    else action.seen();
    return h('form.stack.action', { onsubmit: () => action.start(), drawn, onkeydown: ignore_repeat },
      !outcome && h('fieldset.stack', { disabled: busy }, form(action)),
      h('div', { role: 'status' }, busy ? h('p.note.busy', null, progress) : outcome && h('div.note.outcome', null, outcome)),
      error && h('p.note.wrong', { role: 'alert', appeared: reveal }, error),
      h('div.buttons', null,
        h('button', { type: 'button', onclick: (/** @type {MouseEvent} */ event) => event.detail > 1 || close_dialog() }, 'Close'),
        !outcome && h('button', { type: 'submit', class: danger ? 'danger' : 'primary', 'aria-disabled': busy, onclick: ignore_repeat },
          typeof verb === 'string' ? verb : verb())));
  };
}

/** @param {Action} action */
const show = (action) => open_dialog(action.props.title, () => mount(ActionForm, action));

/**
 * Opens a new action, or reopens the action with the same title if it is still in progress.
 * @param {import('./action.js').ActionProps} props @param {import('./action.js').Work} [prepare] runs before the form takes input
 */
export function open_action(props, prepare) {
  const known = unseen.get(props.title), action = known?.busy ? known : new Action(props);
  show(action);
  if (prepare) action.start(prepare);
}

/** A button for each action whose dialog was closed before its outcome. */
export const unseen_actions = () => [...unseen.values()].filter(({ shown }) => !shown).map((action) =>
  h('button.unseen-action', { class: action.error && 'wrong', onclick: () => show(action) },
    `${action.props.title}: ${action.busy ? 'in progress' : action.error ? 'failed' : action.outcome ? 'done' : 'needs input'}`));
