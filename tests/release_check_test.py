"""The release check records, resumes and reports correctly. A real ctest runs a few shell commands as its tests."""

import re
import shutil
import subprocess
import sys
import tempfile
import unittest
from dataclasses import replace
from pathlib import Path
from unittest import mock

sys.path.insert(0, str(Path(__file__).resolve().parents[1] / "deploy"))
from releasing.check_parts import RESULTS, source_version
from releasing.check_results import Results, Version, table
from releasing.check_runner import Part, run_part

# It takes the options that the release check passes to deploy/test.
TEST_COMMAND = """
[[ $1 != --list ]] || exec ctest --show-only
[[ ! -e broken_build ]] && ctest --verbose --tests-regex "$3"
"""
VERSION = Version("product", "rest")


class ReleaseCheck(unittest.TestCase):
    def setUp(self):
        self.folder = Path(self.enterContext(tempfile.TemporaryDirectory()))
        (self.folder / "test").write_text(TEST_COMMAND)
        self.part = Part("part", "", tests="bash test", expected_skips=("expected",), shell=("env", "-C", str(self.folder), "bash", "-c"))
        self.define(a="true", ab="true")

    def define(self, **scripts):
        lines = [f"add_test({name} bash -c [[echo {name} >>ran; {script}]])" for name, script in scripts.items()]
        lines.append(f"set_tests_properties({' '.join(scripts)} PROPERTIES SKIP_RETURN_CODE 77)")
        (self.folder / "CTestTestfile.cmake").write_text("\n".join(lines))

    def load(self, version=VERSION, **options):
        return Results(self.folder / "results/part.tsv", self.folder / "part", version, **options)

    def check(self, selection="", **options):
        """Returns what has run, and the outcome."""
        (self.folder / "ran").write_text("")
        self.results = self.load(**options)
        run_part(self.part, self.results, re.compile(selection))
        return sorted((self.folder / "ran").read_text().split()), self.results.outcome()

    def test_only_failures_and_unexpected_skips_run_again(self):
        self.define(a="true", b="false", c="kill -KILL $$", d="echo skipped: no server", e="echo skipped: expected; exit 77")
        self.assertEqual(self.check(), (list("abcde"), "FAILED"))
        self.assertRegex(table([self.results]), r"(?s)failed: b, c;.*unexpectedly: d;.*\npart +FAILED +2 +2 +1 +0$")
        self.define(a="true", b="true", d="true", e="true", f="true")
        self.assertEqual(self.check(), (list("bdf"), "passed"))
        self.assertEqual(self.check(), ([], "passed"))

    def test_an_interrupted_part_continues_with_the_next_test(self):
        record = Results.record

        def record_and_stop(*arguments):
            record(*arguments)
            raise InterruptedError

        with mock.patch.object(Results, "record", record_and_stop), self.assertRaises(InterruptedError):
            self.check()
        self.assertEqual(self.load().outcome(), "incomplete")
        ran, outcome = self.check()
        self.assertEqual((set(ran), outcome), ({"ab"}, "passed"))

    def test_a_filtered_part_is_incomplete(self):
        self.assertEqual(self.check("a$"), (["a"], "incomplete"))

    def test_two_runs_of_a_part_keep_the_results_of_each_other(self):
        self.check("nothing")
        earlier = self.results
        self.check("ab")
        earlier.record("a", "passed")
        self.assertEqual(self.check(), ([], "passed"))

    def test_results_of_other_sources_count_only_on_request(self):
        self.check()
        for version, subject in (Version("product", "new"), "the tests or the documentation"), (Version("new", "new"), "the product"):
            self.assertEqual(self.check(version=version, keep_passed=True), ([], "passed"))
            self.assertIn(f"2 passed before a change to {subject}\n", table([self.results]))
            self.assertEqual(self.check(version=version), (["a", "ab"], "passed"))

    def test_another_machine_needs_only_the_file_of_results(self):
        self.check("a$")
        self.assertRegex(self.results.file.read_text(), r"^a\tpassed\t\d+\tproduct\trest\nab\n$")
        shutil.rmtree(self.results.folder)
        self.assertEqual(self.check(), (["ab"], "passed"))

    def test_a_failed_build_fails_the_part_until_it_is_repaired(self):
        (self.folder / "broken_build").touch()
        self.assertEqual(self.check(), ([], "FAILED"))
        (self.folder / "broken_build").unlink()
        self.assertEqual(self.check(), (["a", "ab"], "passed"))

    def test_a_part_without_tests_fails(self):
        self.part = replace(self.part, has_test=lambda _: False)
        self.assertEqual(self.check(), ([], "FAILED"))

    def test_commands_continue_at_the_one_that_failed(self):
        commands = ("echo first >>ran", "test -e repaired", "echo last >>ran")
        self.part = replace(self.part, tests="", prepare=("echo $WORD >>ran",), environment={"WORD": "prepare"}, commands=commands)
        self.assertEqual(self.check(), (["first", "prepare"], "FAILED"))
        (self.folder / "repaired").touch()
        self.assertEqual(self.check(), (["last", "prepare"], "passed"))
        self.assertEqual(self.check(), ([], "passed"))


class SourceVersion(unittest.TestCase):
    def test_a_file_changes_the_digest_of_its_kind_and_results_change_none(self):
        root = Path(self.enterContext(tempfile.TemporaryDirectory()))
        subprocess.run(["git", "init", "--quiet"], cwd=root, check=True)
        for name, changed in {
            "runtime/a.cpp": ["product"],
            "deploy/releasing/archives.py": ["product"],
            "runtime/README.md": ["rest"],
            "tests/a.cpp": ["rest"],
            f"{RESULTS}/long.tsv": [],
        }.items():
            (root / name).parent.mkdir(parents=True, exist_ok=True)
            (root / name).write_text("added")
            subprocess.run(["git", "add", name], cwd=root, check=True)
            before = source_version(root)
            (root / name).write_text("edited")
            after = source_version(root)
            self.assertEqual([kind for kind in Version._fields if getattr(before, kind) != getattr(after, kind)], changed, name)


class Sanitizers(unittest.TestCase):
    def test_a_report_of_any_process_fails_its_test(self):
        program = Path(self.enterContext(tempfile.TemporaryDirectory())) / "faults"
        source = (
            "int main(int n, char**) { if (n == 1) return 0; if (n == 2) return 2147483647 + n; int* p = new int; delete p; return *p; }"
        )
        subprocess.run(["g++", "-fsanitize=address,undefined", "-w", "-xc++", "-", "-o", program], input=source, text=True, check=True)
        watch = Path(__file__).parent / "support/sanitizers/watch"
        for arguments, status, report in ("", 77, "^$"), ("1", 1, "UndefinedBehaviorSanitizer"), ("1 2", 1, "heap-use-after-free"):
            done = subprocess.run([watch, "sh", "-c", f"{program} {arguments}; exit 77"], capture_output=True, text=True, check=False)
            self.assertEqual(done.returncode, status)
            self.assertRegex(done.stdout, report)


if __name__ == "__main__":
    unittest.main()
