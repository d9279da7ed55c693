// The one modal dialog. The browser traps the focus in it, closes it on Escape, and gives the focus back.
import { h, redraw } from './dom.js';

/** @type {{ title: string, view: () => Child, wide?: boolean, key: number, element?: HTMLDialogElement } | undefined} */
let shown;
let opened = 0;

/**
 * Shows `view` below the title, replacing any open dialog.
 * @param {string} title @param {() => Child} view @param {{ wide?: boolean }} [options]
 */
export function open_dialog(title, view, options) {
  close_dialog();
  shown = { title, view, key: ++opened, ...options };
}

export function close_dialog() {
  shown?.element?.close();
  shown = undefined;
  redraw();
}

/** Renders the open dialog, if any. Called by the shell. */
export function dialog() {
  const mine = shown;
  const appeared = (/** @type {HTMLDialogElement} */ element) => mine && (mine.element = element).showModal();
  return mine && h('dialog', { key: mine.key, class: mine.wide && 'large', 'aria-labelledby': 'dialog-title', appeared,
    onclose: () => shown === mine && close_dialog() },
    h('h2', { id: 'dialog-title' }, mine.title), mine.view(),
    h('button.plain.close', { 'aria-label': 'Close', onclick: close_dialog }, '×'));
}
