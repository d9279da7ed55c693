// The tab that lists the tables of a job's database mirrors, and commands them.
import { open_action } from '../actions/action_dialog.js';
import {
  NONE, ago, bytes, capital, checkbox, count, exact, find_box, finder, h, job_label, level, pending, place, quiet, table, watch,
} from '../base/base.js';

/** @type {Record<string, string>} */
const EFFECTS = {
  copy: 'The table is read again from its source. The target keeps its rows until the copy is complete.',
  pause: 'The changes of this table are stored in the target, and are applied when it resumes. The other tables go on.',
  resume: 'The stored changes are applied. A table that was skipped is copied again.',
  skip: 'The table keeps its rows in the target, and its changes are discarded until it resumes.',
};
/** @type {Record<string, string[]>} */
const ACTIONS_BY_STATE = {
  following: ['copy', 'pause', 'skip'], copying: ['skip'], held: ['resume', 'copy', 'skip'], paused: ['resume', 'skip'], skipped: ['resume'],
};

/** @param {Api.Job} job */
export const has_mirror = (job) => job.operators.some(({ metrics }) => metrics.some(({ name }) => name === 'held_tables'));

/** @param {Api.Job} job @param {Api.Mirror} mirror @param {string} name @param {string} verb */
const command = (job, mirror, name, verb) => open_action({
  title: `${capital(verb)} ${name} of ${job_label(job)}`, verb: capital(verb), danger: verb === 'skip',
  form: () => h('p', null, EFFECTS[verb]),
  async run(action) {
    await action.ask(`jobs/${job.id}/mirrors`, { action: verb, tables: [name], mirror: mirror.name });
    return `The mirror will ${verb} ${name}.`;
  },
});

/** @param {Api.Job} job @param {Api.Mirror} mirror */
function verify(job, mirror) {
  let repair = false;
  open_action({
    title: `Verify ${job_label(job)}`, verb: 'Verify',
    form: () => [h('p', null, 'Both servers read all tables at a limited rate, and their checksums are compared.'),
      checkbox('Repair the rows that differ', repair, (on) => { repair = on; })],
    run: (action) => action.once(`jobs/${job.id}/mirrors`, { action: 'verify', repair, mirror: mirror.name },
      async () => 'The verification has started.'),
  });
}

/** @param {Api.Verification} verification @param {number} now */
function verification_note({ status, ended_ms, tables, compared_tables, compared_rows, findings }, now) {
  const is_wrong = findings.some((one) => one.problem || one.repaired_rows < one.differing_rows);
  return h('p.note', { class: is_wrong && 'wrong' }, ended_ms ? ['The latest verification ', status === 'done' ? 'ended ' : 'was cancelled ',
    ago(ended_ms, now), '. It compared '] : 'A verification is running. It has compared ',
  `${count(compared_rows, 'row')} in ${exact(compared_tables)} of ${count(tables, 'table')}; `,
  findings.length === 0 ? 'none differs.' : `it has findings in ${count(findings.length, 'table')}.`);
}

/** @param {Api.VerifiedTable | undefined} finding */
const finding_text = (finding) => finding && h('small', null, finding.problem ? `Not verified: ${finding.problem}`
  : `Differing rows: ${exact(finding.differing_rows)}, of which repaired: ${exact(finding.repaired_rows)}. ${finding.keys.join('; ')}`);

/** @param {Api.Job} job @param {Api.Mirror} mirror @param {number} now */
function mirror_tables(job, mirror, now) {
  const fits = finder(), findings = new Map(mirror.verification?.findings.map((one) => [one.name, one]));
  /** @param {Api.MirrorTable} one */
  const weight = (one) => Number(one.state !== 'following' || Boolean(one.reason || one.dead_letters) || findings.has(one.name));
  const rows = mirror.tables.filter(({ name, state }) => fits(`${name} ${state}`)).sort((a, b) => weight(b) - weight(a));
  return [
    mirror.verification && verification_note(mirror.verification, now),
    rows.length === 0 ? quiet('No table is listed.') : table({ name: mirror.name, rows, key: ({ name }) => name, per_page: 16, columns: [
      { title: 'Table', class: 'wrap', cell: ({ name }) => name },
      { title: 'State', class: 'wrap', cell: ({ name, state, reason }) => [
        level(state === 'held' ? 'slow' : state === 'following' ? 'well' : 'idle', capital(state)),
        reason && h('small', null, reason), finding_text(findings.get(name))] },
      { title: 'Backlog', value: (one) => one.backlog_bytes, format: bytes },
      { title: 'Dead letters', value: (one) => one.dead_letters, format: exact },
      { title: '', class: 'n', cell: ({ name, state }) => ACTIONS_BY_STATE[state]
        ?.map((verb) => [' ', h('button', { key: verb, onclick: () => command(job, mirror, name, verb) }, `${capital(verb)}…`)]) ?? NONE },
    ] }),
    mirror.can_verify && h('p.buttons', null, h('button', { onclick: () => verify(job, mirror) }, 'Verify…')),
  ];
}

/** @param {{ job: Api.Job, now: number }} props */
export function tables({ job, now }) {
  if (job.ended_ms) return quiet('The job has ended.');
  /** @type {Watched<{ mirrors: Api.Mirror[] }>} */
  const watched = watch(`jobs/${job.id}/mirrors`);
  if (!watched.data) return pending(watched);
  const { mirrors } = watched.data;
  return [
    (mirrors.some((mirror) => mirror.tables.length > 12) || place().query.find !== undefined) && find_box('Search tables and states'),
    mirrors.map((mirror) => [mirrors.length > 1 && h('h3', null, mirror.name), mirror_tables(job, mirror, now)]),
  ];
}
