#!/usr/bin/env python3
"""The manual agrees with the tree: its links lead somewhere, the sources that it names exist, and its snippets are compiled code."""

import pathlib
import re
import unittest

from manual.pages import examples_in

ROOT = pathlib.Path(__file__).resolve().parent.parent
FOLDERS = ("runtime", "operators", "connectors", "state", "tests", "examples", "deploy")
MANUAL = ROOT / "deploy/manual"
# Every C++ block of these pages is cut from a file in examples/ that the page names, unless "<!-- fragment -->" precedes the block.
GUIDES = sorted(page for page in (MANUAL / "cpp").glob("*.md") if page.name != "index.md") + [MANUAL / "tutorials/cpp.md"]
GUIDES += [MANUAL / "sql/cpp-functions.md", ROOT / "README.md"]

TREE = sorted(path for folder in FOLDERS for path in (ROOT / folder, *(ROOT / folder).rglob("*")))
PAGES = [ROOT / "README.md", *(path for path in TREE if path.suffix == ".md")]
# A page may shorten a path from the left, and leave out .hpp or .cpp.
NAMES = {"/" + name.relative_to(ROOT).as_posix() for path in TREE for name in (path, path.with_suffix(""))}
# Without the parts of operators/, whose names also begin those of benchmarks: window/q8_join.
SOURCE_FOLDERS = {*FOLDERS, *(path.name for path in TREE if path.is_dir() and path.parent.name in ("runtime", "state", "connectors"))}
SOURCE_SUFFIXES = (".hpp", ".cpp", ".capnp", ".cmake", ".py", ".sh", ".rs", ".md")

BLOCK = re.compile(r"^```(\w*)\n(.*?)^```$", re.MULTILINE | re.DOTALL)
SPAN = re.compile(r"`([^`]+)`")


def prose(text):
    return BLOCK.sub("", text)


def links(text):
    """The targets of relative links."""
    return [target for target in re.findall(r"\]\(([^)\s]+)\)", SPAN.sub("", prose(text))) if "://" not in target]


def anchors(page):
    """The anchors that GitHub makes of the headings."""
    headings = re.findall(r"^#+ (.*)$", prose(page.read_text(encoding="utf-8")), re.MULTILINE)
    return {re.sub(r"[^\w -]", "", heading.lower()).replace(" ", "-") for heading in headings}


def broken_links(page, text):
    for link in links(text):
        name, _, anchor = link.partition("#")
        target = page.parent / name if name else page
        if target.resolve().is_relative_to(MANUAL / "reference"):
            anchor = ""  # generated; manual/site_test.py checks these
        if anchor and target.is_dir():
            target /= "README.md"
        if not target.exists() or (anchor and anchor not in anchors(target)):
            yield link


def links_out_of_the_manual(page, text):
    """The site that nodes serve has only the manual."""
    return [link for link in links(text) if not (page.parent / link).resolve().is_relative_to(MANUAL)]


def missing_sources(text):
    """Code spans that begin with the path of a source or of its folder, and includes, for which the tree has no file."""
    for span in SPAN.findall(prose(text)):
        word = re.sub(r"^(\.\./)+", "", span.split()[0])
        is_source = word.endswith(SOURCE_SUFFIXES) or ("/" in word and word.split("/")[0] in SOURCE_FOLDERS)
        is_path = re.fullmatch(r"\w[\w./-]*", word) and "NAME" not in word and f"<!-- file: {word} -->" not in text
        if is_source and is_path and not any(name.endswith("/" + word.rstrip("/")) for name in NAMES):
            yield word
    for layer, header in re.findall(r"<weir/([a-z0-9]+)/([a-z0-9_]+\.hpp)>", text):
        if not any(f"/{layer}/" in name and name.endswith("/" + header) for name in NAMES):
            yield f"<weir/{layer}/{header}>"


def unindented(code):
    return "".join(f"\n{line.strip()}" for line in code.splitlines()) + "\n"


def stray_snippets(page, text):
    linked = [(page.parent / link).resolve() for link in links(text) if link.endswith(".cpp")]
    linked += [ROOT / span for span in SPAN.findall(prose(text)) if span.endswith(".cpp") and (ROOT / span).exists()]
    examples = [unindented(path.read_text(encoding="utf-8")) for path in linked if path.is_relative_to(ROOT / "examples")]
    for language, code in BLOCK.findall(text.replace("<!-- fragment -->\n```cpp", "```")):
        if language == "cpp" and not any(unindented(code) in example for example in examples):
            yield code


class Manual(unittest.TestCase):
    def assert_none(self, pages, find):
        found = [f"{page.relative_to(ROOT)}: {what}" for page in pages for what in find(page, page.read_text(encoding="utf-8"))]
        self.assertEqual([], found, "\n" + "\n".join(found))

    def test_links_and_anchors_lead_somewhere(self):
        self.assert_none(PAGES, broken_links)

    def test_links_of_the_manual_stay_inside_it(self):
        self.assert_none([page for page in PAGES if page.is_relative_to(MANUAL)], links_out_of_the_manual)

    def test_sources_that_pages_name_exist(self):
        self.assert_none(PAGES, lambda _, text: missing_sources(text))

    def test_the_snippets_of_the_guides_stand_in_examples(self):
        for guide in GUIDES:
            self.assertIn("```cpp", guide.read_text(encoding="utf-8"), guide)
        self.assert_none(GUIDES, stray_snippets)


class Rules(unittest.TestCase):
    def test_a_missing_page_and_a_missing_heading_are_found(self):
        text = "[a](LICENSE) [b](none.md) [c](#limits) [d](#none) [e](runtime#none) [f](https://example.com/none)"
        self.assertEqual(["none.md", "#none", "runtime#none"], list(broken_links(ROOT / "README.md", text)))

    def test_a_path_without_its_part_is_found(self):
        text = "`actors/task/task_actor` `actors/task_actor.hpp` `deploy/none --flag` <weir/actors/task_actor.hpp> <weir/base/none.hpp>"
        self.assertEqual(["actors/task_actor.hpp", "deploy/none", "<weir/base/none.hpp>"], list(missing_sources(text)))

    def test_a_snippet_that_differs_from_its_example_is_found(self):
        text = "[a](examples/cpu_average.cpp)\n```cpp\n.key_by(&Reading::host)\n```\n```cpp\n.key_by(&Reading::cpu)\n```\n"
        self.assertEqual([".key_by(&Reading::cpu)\n"], list(stray_snippets(ROOT / "README.md", text)))

    def test_only_the_block_after_the_marker_is_a_fragment(self):
        text = "<!-- fragment -->\n```cpp\none();\n```\n```cpp\ntwo();\n```\n"
        self.assertEqual(["two();\n"], list(stray_snippets(ROOT / "README.md", text)))

    def test_only_marked_blocks_are_examples(self):
        text = "```sql\nA\n```\n```sh\nB\n```\nIt prints:\n\n<!-- output -->\n```text\nb\n```\n<!-- file: c -->\n```sql\nC\n```\n"
        found = [(example.code, example.output, example.file) for example in examples_in(text)]
        self.assertEqual([("B\n", ["b"], None), ("C\n", None, "c")], found)
        for stray in ("<!-- run -->\nText\n", "```cpp\nA\n```\n<!-- output -->\n```text\n```\n"):
            self.assertRaises(ValueError, examples_in, stray)

    def test_output_that_differs_is_found(self):
        def accepted(marker, expected):
            (example,) = examples_in(f"```sh\n```\n<!-- {marker} -->\n```text\n{expected}\n```\n")
            return [printed for printed in ("a,b c", "b c,a", "a,x,b d", "a,a,b c", "a") if example.accepts(printed.split(","))]

        self.assertEqual(["a,b c"], accepted("output", "a\nb c"))
        self.assertEqual(["a,b c", "a,x,b d", "a,a,b c"], accepted("output", "a\n...\nb ..."))
        self.assertEqual(["a,b c", "b c,a"], accepted("output, any order", "a\nb c"))


if __name__ == "__main__":
    unittest.main()
