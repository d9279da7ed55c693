// The nodes of the cluster, or the machine of an embedded run.
import { NONE, age, byte_rate, bytes, count, h, meter, pending, percent, server, set_title, table, watch } from '../base/base.js';
import { attention, badge, diagnosis, with_problems } from './health.js';

const NEARLY_FULL = 0.95;

/** @param {number | undefined} used @param {number | undefined} all @param {string} text */
const usage = (used, all, text) => (used === undefined || !all ? NONE
  : meter(used / all, [text, used / all > NEARLY_FULL && ', nearly full'], used / all > NEARLY_FULL));

export function nodes_page() {
  /** @type {Watched<Api.NodeList>} */
  const watched = watch('nodes');
  const cluster = server()?.kind === 'cluster';
  set_title(cluster ? 'Nodes' : 'Machine');
  if (!watched.data) return pending(watched);
  const { nodes, now_ms: now = Date.now() } = watched.data, up = nodes.filter(({ status }) => status === 'up').length;
  const wrong = with_problems(nodes);
  const all = count(nodes.length, 'node'), is = up === 1 ? 'is' : 'are';
  const headline = wrong.length > 0 ? attention(wrong.length, nodes.length, 'node')
    : `${up < nodes.length ? `${up} of ` : up > 1 ? 'All ' : ''}${all} ${is} up`;
  return [
    h('header.top', null, h('h1', null, cluster ? headline : 'This machine')),
    wrong.length > 0 && h('ul.troubles', null, wrong.map(({ id, name, status, problem }) => h('li', { key: id }, h('div.trouble', null,
      h('span.who', null, h('b', null, name), badge(problem, status === 'up' ? 'problem' : status, now)),
      h('p.why', null, diagnosis(problem.sentence), problem.advice && h('small', null, problem.advice)))))),
    table({ name: 'nodes', rows: nodes, key: ({ id }) => id, columns: [
      { title: 'Node', class: 'wrap', cell: ({ name, http, zone }) => [name, h('small', null, zone ? `${http}, zone ${zone}` : http)] },
      { title: 'Status', cell: ({ status, leader, machine }) =>
        [status, cluster && leader && ', leader', machine && h('small', null, `for ${age(machine.up_since_ms, now)}`)] },
      { title: 'Slots', cell: ({ slots, slots_used }) =>
        (cluster && slots ? meter(slots_used / slots, `${slots_used} of ${slots}`) : NONE) },
      { title: 'CPU', cell: ({ machine: m }) => (m?.cpu === undefined ? NONE
        : meter(m.cpu, `${percent(m.cpu)} of ${count(m.cores, 'core')}`)), value: ({ machine }) => machine?.cpu },
      { title: 'Memory', cell: ({ machine: m }) =>
        usage(m?.memory_used_bytes, m?.memory_bytes, `${bytes(m?.memory_used_bytes)} of ${bytes(m?.memory_bytes)}`) },
      { title: 'Disk', cell: ({ machine: m }) => (m?.disk_free_bytes === undefined ? NONE
        : usage(Number(m.disk_bytes) - m.disk_free_bytes, m.disk_bytes, `${bytes(m.disk_free_bytes)} free`)) },
      { title: 'Disk writes', value: ({ machine }) => machine?.disk_write_bytes_per_s, format: byte_rate, class: 'ample' },
      { title: 'Network', class: 'n ample', cell: ({ machine: m }) => (m?.network_in_bytes_per_s === undefined ? NONE
        : [`${byte_rate(m.network_in_bytes_per_s)} in`, h('small', null, `${byte_rate(m.network_out_bytes_per_s)} out`)]) },
      { title: 'Version', class: 'n', cell: ({ version }) => version },
    ] }),
  ];
}
