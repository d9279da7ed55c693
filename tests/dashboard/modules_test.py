#!/usr/bin/env python3
"""The page's modules in the browser, on input that no job gives on demand: drawing, numbers, layout of graphs, history, polling."""

import unittest
from urllib.parse import urlparse

from browser import DashboardTest
from cluster import Cluster

LOAD = """
const entry = document.querySelector('script[type=module]').src;
const names = ['base/dom', 'base/api', 'base/router', 'base/units', 'graph/layout', 'cluster/curve', 'cluster/history', 'results/axis',
  'cluster/jobs'];
return Promise.all(names.map((name) => import(new URL(`${name}.js`, entry)))).then((modules) => {
  window.weir = Object.assign({}, ...modules);
  window.box = document.body.appendChild(document.createElement('div'));
});
"""
RANDOM_GRAPHS = """
let seed = 1;
const random = (below) => (seed = (seed * 48271) % 2147483647) % below;
const faults = [];
for (let round = 0; round < 60; ++round) {
  const count = round % 20 === 19 ? 100 : 1 + random(14), loops = round % 2 === 1;
  const sizes = Array.from({ length: count }, () => ({ along: 150, across: 60 + random(100) }));
  const links = Array.from({ length: random(2 * count) }, () => ({ from: random(count), to: random(count) }))
    .filter(({ from, to }) => loops || from < to);
  const label = { along: 50, before: 25, after: 25 };
  const { places, routes, along, across } = layout(sizes, links, { label, gap: 30, room: 1000, stretch: 50 });
  const all = [...places, ...routes.map(({ label: [u, v] }) => ({ u: u - 25, v: v - 25, along: 50, across: 50 }))];
  const within = ([u, v], box) => u > box.u + 0.5 && u < box.u + box.along - 0.5 && v > box.v && v < box.v + box.across;
  const touches = ([u, v], box) => u > box.u - 0.5 && u < box.u + box.along + 0.5 && v >= box.v && v <= box.v + box.across;
  all.forEach((a, i) => {
    if (!(a.u > -0.5 && a.v > -0.5 && a.u + a.along < along + 0.5 && a.v + a.across < across + 0.5)) faults.push(`${round}: outside`);
    const overlaps = (b) => a.u < b.u + b.along && b.u < a.u + a.along && a.v < b.v + b.across && b.v < a.v + a.across;
    if (all.slice(0, i).some(overlaps)) faults.push(`${round}: overlap`);
  });
  routes.forEach(({ points, back }, i) => {
    const { from, to } = links[i], middles = points.slice(1).map(([u, v], n) => [(u + points[n][0]) / 2, (v + points[n][1]) / 2]);
    if (!touches(points[0], places[from]) || !touches(points.at(-1), places[to])) faults.push(`${round}: a loose end`);
    if (middles.some((point) => places.some((box) => within(point, box)))) faults.push(`${round}: an edge through a box`);
    if (back !== places[from].u >= places[to].u || (back && !loops)) faults.push(`${round}: a wrong direction`);
  });
}
return faults;
"""


class Modules(DashboardTest):
    @classmethod
    def make_cluster(cls):
        return Cluster(1)

    def setUp(self):
        self.open()
        self.browser.wait_for_text("No jobs yet")
        self.browser.run(LOAD)

    def js(self, body, *arguments):
        return self.browser.run(f"with (weir) {{ {body} }}", *arguments)

    def test_all_that_the_page_loads_is_its_own_and_under_200_kb(self):
        loaded = dict(self.browser.run("return performance.getEntries().map((one) => [one.name, one.decodedBodySize])"))
        files = {url: size for url, size in loaded.items() if size is not None and "/api/" not in url}
        self.assertEqual({urlparse(url).netloc for url in files}, {self.cluster.addresses[0]})
        self.assertGreater(len(files), 20)
        self.assertLess(sum(files.values()), 200_000)

    def test_the_headline_tells_of_a_restart_whose_cause_is_not_known_yet(self):
        jobs = [{"status": "restarting", "health": {"level": "unknown"}}, {"status": "running", "health": {"level": "ok"}}]
        self.assertEqual(self.js("return headline(arguments[0], 0)", jobs), "2\u00a0jobs, 1 restarting")

    def test_a_redraw_keeps_focus_selection_and_typed_text(self):
        kept = self.js("""
          let order = ['a', 'b', 'c'], note = false;
          start(box, () => [note && h('p', null, 'new'), order.map((key) => h('input', { key, id: key, value: key }))]);
          const field = box.querySelector('#c');
          field.focus();
          field.value = 'typed';
          field.setSelectionRange(1, 3);
          [order, note] = [['c', 'd', 'a'], true];
          draw_now();
          return [[...box.children].map(({ id }) => id), document.activeElement === field, field.value, field.selectionEnd];
        """)
        self.assertEqual(kept, [["", "c", "d", "a"], True, "typed", 3])

    def test_a_component_keeps_its_state_until_it_leaves(self):
        seen = self.js("""
          const seen = [], Counter = (_, gone) => { let draws = 0; gone.onabort = () => seen.push('gone'); return () => ++draws; };
          let key = 1;
          start(box, () => h('svg', null, h('text', null, mount(Counter, {}, key))));
          for (key of [1, 1, 2]) { draw_now(); seen.push(box.textContent); }
          return [...seen, box.querySelector('text') instanceof SVGElement];
        """)
        self.assertEqual(seen, ["2", "3", "gone", "1", True])

    def test_a_view_that_throws_does_not_stop_the_others(self):
        script = "start(box, () => [mount(() => () => { throw new Error('broken'); }, {}), ', and the rest']); return box.textContent"
        self.assertEqual(self.js(script), "Cannot render this section: Error: broken, and the rest")
        self.assertIn("broken", "".join(self.browser.errors()))

    def test_markup_and_control_characters_are_drawn_as_text(self):
        script = "start(box, () => h('p', { title: arguments[0] }, arguments[0])); return [box.textContent, box.firstChild.title]"
        self.assertEqual(self.js(script, "<b>\x1b[1m\u202e\x85é\n"), ["<b>\\x1b[1m\\u202e\\x85é\n"] * 2)

    def test_long_numbers_keep_their_digits(self):
        text = '[9223372036854775807, 0.10000000000000000001, 7, "1 \\" 99999999999999999999"]'
        expected = ["9223372036854775807", "0.10000000000000000001", "7", '1 " 99999999999999999999']
        self.assertEqual(self.js("return parse_exact(arguments[0]).map(String)", text), expected)
        self.assertEqual(self.js("return exact(parse_exact('18446744073709551615'))"), "18,446,744,073,709,551,615")

    def test_figures_have_three_digits_and_the_unknown_is_no_zero(self):
        expected = {
            "rate(undefined)": "–",
            "rate(0)": "0 rec/s",
            "rate(0.01)": "<0.1 rec/s",
            "rate(8120.4)": "8,120 rec/s",
            "rate(999_600)": "1 M rec/s",
            "bytes(388_400_000)": "388 MB",
            "percent(0.001)": "<1 %",
            "span(NaN)": "–",
            "span(999.7)": "1 s",
            "span(9000e3)": "2 h 30 min",
            "clock(86_400e3 + 1000, 86_400e3)": "00:00:01",
            "clock(1000, 86_400e3)": "1970-01-01 00:00:01",
            "clock(-9e18, 0)": "-9000000000000000000 ms",
        }
        found = self.js(f"return [{', '.join(expected)}]")
        self.assertEqual({call: text.replace("\u00a0", " ") for call, text in zip(expected, found, strict=True)}, expected)

    def test_an_address_holds_any_name(self):
        script = "history.replaceState(null, '', link(['a/b?', 7], { find: 'x&y=#% ', none: '' })); return place()"
        self.assertEqual(self.js(script), {"path": ["a/b?", "7"], "query": {"find": "x&y=#% "}})

    def test_nothing_overlaps_in_random_graphs(self):
        self.assertEqual(self.js(RANDOM_GRAPHS), [])

    def test_a_gap_is_not_bridged_and_a_lone_point_is_drawn(self):
        self.assertEqual(self.js("return curve([1, 2, null, 0], 2).line"), "M0 50.0h0L1 0.0M3 100.0h0")

    def test_an_axis_has_round_ticks_over_any_range(self):
        ticks = "return weir[arguments[0]](arguments[1], 4).ticks.map(({ text }) => text)"
        self.assertEqual(self.js(ticks, "number_axis", [-0.25, 0.3]), ["-0.4", "-0.2", "0", "0.2", "0.4"])
        self.assertEqual(self.js(ticks, "time_axis", [50_000, 250_000]), ["00:01", "00:02", "00:03", "00:04"])
        self.assertEqual(self.js(ticks, "time_axis", [0, 86_400_000 * 300]), ["1970-01-01", "1970-04-11", "1970-07-20", "1970-10-28"])

    def test_history_is_extended_without_losing_or_repeating(self):
        extended = self.js("""
          const part = (from_ms, series, times) => ({ from_ms, step_ms: 5, series, events: times.map((at_ms) => ({ at_ms })) });
          const { series, events } = extend(part(0, { a: [1, 2] }, [1, 6]), part(15, { a: [4], b: [9] }, [6, 12]), 5);
          return [series, events.map(({ at_ms }) => at_ms)];
        """)
        self.assertEqual(extended, [{"a": [1, 2, None, 4], "b": [None, None, None, 9]}, [1, 6, 12]])

    def test_only_what_is_drawn_in_a_visible_tab_is_polled(self):
        seen = self.js("""
          const seen = [], load = (_, gone) => new Promise(() => { seen.push('asked'); gone.onabort = () => seen.push('ended'); });
          let hidden = true, wanted = true;
          Object.defineProperty(document, 'hidden', { get: () => hidden });
          start(box, () => h('p', { drawn: settle_polls }, wanted && watch('probe', { load }).data));
          for ([hidden, wanted] of [[true, true], [false, true], [false, false]]) { draw_now(); seen.push('drawn'); }
          return seen;
        """)
        self.assertEqual(seen, ["drawn", "asked", "drawn", "ended", "drawn"])


if __name__ == "__main__":
    unittest.main()
