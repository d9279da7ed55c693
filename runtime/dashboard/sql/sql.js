// The SQL page: the editor with the script's errors, its preview beside it, and its plan below.
import {unseen_actions} from '../actions/action_dialog.js';
import {open_submit} from '../actions/submit.js';
import {can_upgrade, open_upgrade} from '../actions/upgrade.js';
import {
  bullets, can, h, job_label, message_of, mount, nothing, option_fields, place, redraw, set_title, warning, watch, with_hint,
} from '../base/base.js';
import {graph} from '../graph/graph.js';

import {draft, open_file, open_job, save_file, script_request, watch_check} from './draft.js';
import {Editor, select_message, selection} from './editor.js';
import {Execution} from './execution.js';
import {Preview} from './preview.js';

/** @typedef {ReturnType<typeof watch_check>} Check */

/** @type {Api.Message[]} the same list in every render, so that the editor does not highlight its text again */
const NO_ERRORS = [];

function heading() {
  /** @type {Api.Job[]} */
  const jobs = (can('submit') && watch('jobs').data?.jobs.filter(can_upgrade).reverse()) || [];
  const own = jobs.find(({ id }) => id === draft.job);
  return h('div.top', null, h('h1', null, 'SQL ', own && h('small', null, `of ${job_label(own)}`)),
    h('div.buttons', null, unseen_actions(),
      h('label.button', null, 'Open…', h('input.unseen', { type: 'file', accept: '.sql', onchange: open_file })),
      h('button', { onclick: save_file }, 'Save'),
      can('submit') && h('button', { onclick: () => open_submit(draft) }, 'Submit…'),
      jobs.length > 0 && h('button', { onclick: () => open_upgrade([...new Set([own ?? jobs[0], ...jobs])], draft) }, 'Upgrade a job…')));
}

/** @param {Check} check */
function problems({ info, error, current }) {
  const { errors = [], notices = [], jobs } = info ?? {};
  /** @param {Api.Message} one */
  const line = (one) => h('li', { class: errors.includes(one) ? 'note wrong' : 'quiet' }, one.line
    && h('button.small', { 'aria-label': `Go to line ${one.line}`, onclick: () => select_message(one) }, `${one.line}:${one.column ?? 1}`),
  ' ', with_hint(one.message, one.details));
  const verdict = !jobs ? 'Checking…' : jobs.length > 0 ? 'No errors.' : 'No errors, and no job to submit.';
  return h('ul.problems', { id: 'problems', 'aria-live': 'polite', 'aria-busy': !current },
    error ? h('li.note.wrong', null, `Cannot check the script: ${error}`) : errors.length === 0 && h('li.quiet', null, verdict),
    [...errors, ...notices].map(line));
}

/** @param {Check} check */
const plans = ({ planned, info }) => planned && [
  planned.printed && h('section', null, h('pre', null, planned.printed)),
  planned.jobs.map(({ name, plan, explain, states }) => h('section.plan', null,
    h('header', null, h('h2', null, planned.jobs.length > 1 ? `Plan of ${name}` : 'Plan'),
      planned !== info && h('small', null, 'of the last valid version')),
    h('div.stack', null, graph({ plan }),
      bullets(states.map(({ step, grows_by, until }) => [h('b', null, step), ` keeps ${grows_by}, ${until ?? 'indefinitely'}`])),
      h('details', null, h('summary', null, 'EXPLAIN'), h('pre', null, explain))))),
];

/** `id` is that of a job whose script is to be edited. @type {Component<string>} */
function SqlPage(id, gone) {
  /** @type {Preview | Execution | undefined} */
  let preview;
  let notice = '';
  const stop = () => preview instanceof Preview && preview.stop();
  const execute = () => {
    stop();
    preview = new Execution(selection() || draft.script);
  };
  const run = () => {
    stop();
    preview = new Preview(script_request());
  };
  gone.addEventListener('abort', stop);
  if (/^\d+$/.test(id) && Number(id) !== draft.job) open_job(id, gone).catch(message_of).then((text) => { notice = text; redraw(); });
  return () => {
    const check = watch_check(gone), { info } = check, errors = info && check.script === draft.script ? info.errors : NO_ERRORS;
    return [
      heading(),
      h('div.workbench', null,
        h('div.stack', null, notice && warning(notice),
          mount(Editor, {text: draft.script, errors, run, edit: (script) => { draft.script = script; }}), problems(check),
          option_fields(info?.placeholders.map((name) => ({name})) ?? [], draft.options)),
        h('div.stack.preview', null,
          h('div.buttons', null, h('button.primary', {onclick: (/** @type {MouseEvent} */ event) => event.detail > 1 || run()}, 'Preview'),
            preview?.status === 'running' && h('button', {onclick: stop}, 'Stop'), h('kbd.roomy', null, 'Ctrl Enter'),
            can('catalog') &&
                h('button', {
                  onclick: execute,
                  disabled: preview?.status === 'executing',
                  title: 'Executes the selection, or all statements, on the cluster’s catalog'
                },
                  'Execute')),
          preview?.view(draft.script) ?? nothing('A preview reads the script’s sources and shows its rows here. It writes to no sink.'))),
      plans(check),
    ];
  };
}

export function sql_page() {
  const { job = '' } = place().query;
  set_title('SQL');
  return mount(SqlPage, job, job);
}
