#!/usr/bin/env python3
"""The SQL page, in a browser, on running nodes."""

import unittest

import looks
from cluster import has_module
from effort import long_only
from signed_in import CONTROL, ENTER, TAB, SignedInTest

EDITOR = ".editor textarea"
COUNTS = """CREATE TABLE numbers (n INT) WITH ('connector' = 'datagen', 'rows-per-second' = '20');
CREATE MATERIALIZED VIEW counts AS SELECT MOD(n, 2) AS rest, COUNT(*) AS c FROM numbers WHERE n > 0 GROUP BY MOD(n, 2);
"""
SELECTED = "const area = document.activeElement; return area.value.slice(area.selectionStart, area.selectionEnd)"
LAYERS = "return ['.editor textarea', '.painted'].map((layer) => document.querySelector(layer).scrollHeight)"


class Editor(SignedInTest):
    def write(self, script):
        self.open("#/sql")
        self.paste(EDITOR, script)

    def test_the_starter_is_planned_previewed_and_submitted_as_it_is(self):
        self.open("#/sql")
        self.browser.find(".problems", "No errors.")
        self.browser.find(".plan .vertex", "orders")
        self.assertEqual(self.browser.all(".output"), [])
        self.browser.click("main button", "Preview")
        self.browser.until(lambda: sorted(row[0] for row in self.rows()[:4]) == list("1234"), "four shops")
        self.browser.click("main button", "Stop")
        self.browser.wait_for_text("Stopped.")
        self.assertEqual(looks.faults(self.browser), [])
        self.browser.click("main button", "Submit…")
        self.fill(name="starter")
        self.confirm("Submit")
        self.outcome("is submitted")
        [job] = self.jobs_named("starter")
        self.until_the_end_of_the_test(job["id"])
        self.browser.click("nav a", "Results")
        self.browser.click(".tiles a[href*='?view=']", "sales_by_shop")
        self.browser.until(lambda: sorted(self.browser.texts(".bar-chart .first > :first-child")) == list("1234"), "a bar for each shop")

    def test_executed_definitions_are_stored_and_their_names_are_completed(self):
        self.write("""CREATE TABLE parcels (weight INT, `weight unit` STRING) WITH ('connector' = 'datagen');
            CREATE TABLE vans (seats INT) WITH ('connector' = 'datagen'); CREATE SECRET pa AS 'x';""")
        self.browser.click("main button", "Execute")
        self.browser.find(".output", "CREATE SECRET")
        self.paste(EDITOR, "SELECT * FROM p")

        def offers():
            self.browser.find(EDITOR).send_keys("\bp")
            return self.browser.texts(".completions li")

        self.browser.until(lambda: offers() == ["parcels table"], "the table")
        self.browser.press(TAB + " WHERE wei")
        self.browser.find(".completions li", "weight INT in parcels")
        self.assertEqual(looks.faults(self.browser), [])
        self.browser.click(".completions li", "weight unit")
        self.browser.press(" <> 'p'")
        self.assertEqual(self.browser.find(EDITOR).get_property("value"), "SELECT * FROM parcels WHERE `weight unit` <> 'p'")
        self.browser.find(".plan .vertex", "parcels")
        self.paste(EDITOR, "SELECT * FROM vans, parcels AS p1 WHERE p1")
        self.browser.find(EDITOR).send_keys(".")
        self.browser.until(lambda: len(self.browser.texts(".completions li")) == 2, "only the columns of parcels")
        self.paste(EDITOR, "DROP TABLE parcels, vans; DROP SECRET pa; DROP TABLE parcels")
        self.browser.click("main button", "Execute")
        self.browser.find(".preview .wrong", "statement 3: there is no table 'parcels'")
        self.assertTrue(all("status of 400" in error for error in self.browser.errors()))

    def test_an_error_is_marked_at_its_place_behind_wide_characters_while_typing(self):
        self.write("-- 流 🌊\nSELECT 'é流🌊' AS `🌊`,\n\t'🌊🌊', ")
        self.browser.find(EDITOR).send_keys("nowhere")
        self.browser.until(lambda: self.browser.texts(".painted mark") == ["nowhere"], "the mark")
        self.assertEqual(self.browser.texts(".painted > .wrong"), ["\t'🌊🌊', nowhere"])
        self.assertEqual(self.browser.texts(".painted .keyword"), ["SELECT", "AS"])
        self.assertEqual(looks.faults(self.browser), [])
        self.browser.press(TAB)
        self.assertEqual(self.browser.driver.switch_to.active_element.text, "3:8")
        self.browser.press(ENTER)
        self.assertEqual(self.browser.run(SELECTED), "nowhere")
        self.browser.press("1" + ENTER + "AS n")
        self.browser.find(".problems", "No errors")
        self.assertEqual(self.browser.all(".painted mark"), [])
        self.assertTrue(self.browser.find(EDITOR).get_property("value").endswith("1\n\tAS n"))

    @long_only
    def test_text_and_colours_wrap_alike_on_a_phone(self):
        self.browser.resize(400)
        self.write(f"SELECT '{'a long text, ' * 40}',\n\n{'x' * 300} + `流{' 🌊' * 50}`\n" * 3)
        self.browser.find(".painted", "a long text")
        text, colours = self.browser.run(LAYERS)
        self.assertEqual(text, colours)

    def test_a_preview_applies_its_changelog_and_writes_to_no_sink(self):
        written = self.cluster.folder / "written"
        self.write(f"""
          CREATE TABLE numbers (n INT) WITH ('connector' = 'datagen', 'rows-per-second' = '10',
            'fields.n.kind' = 'sequence', 'fields.n.start' = '1', 'fields.n.end' = '${{last}}');
          CREATE TABLE sink (n INT) WITH ('connector' = 'filesystem', 'path' = '{written}', 'format' = 'csv');
          SELECT MOD(n, 3) AS rest, SUM(n) AS total FROM numbers GROUP BY MOD(n, 3) HAVING SUM(n) < 20;
          INSERT INTO sink SELECT n FROM numbers WHERE n = 7;""")
        self.browser.type("[name=last]", "10")
        self.browser.find(EDITOR).send_keys(CONTROL + ENTER)
        self.browser.wait_for_text("Finished.")
        self.assertEqual(sorted(self.rows()), [["0", "18"], ["2", "15"], ["7"]])
        self.assertFalse(written.exists())

    def test_a_running_script_is_edited_and_upgraded_once_its_change_of_meaning_is_accepted(self):
        job = self.until_the_end_of_the_test(self.cluster.submit_sql("counts", COUNTS, "--parallelism", "2"))
        self.open(f"#/jobs/{job}")
        self.browser.click("main button", "Upgrade…")
        self.browser.click("dialog a", "Edit the job’s script")
        self.browser.until(lambda: self.browser.find(EDITOR).get_property("value") == COUNTS, "the job's script")
        self.paste(EDITOR, COUNTS.replace("n > 0", "n > 5"))
        self.browser.click("main button", "Upgrade a job…")
        self.confirm("Dry run")
        self.confirm("Upgrade")
        self.refusal("the edited script changes the meaning of its state", 409)
        self.assertEqual(self.changes(job), [])
        for consent in self.browser.all("dialog .check"):
            consent.click()
        self.confirm("Upgrade")
        self.outcome("Change 1 is done")

    @unittest.skipUnless(has_module("parquet"), "weir was built without lake tables")
    def test_an_iceberg_catalog_is_changed_by_a_submission_and_an_upgrade_but_not_by_a_dry_run(self):
        lake = self.cluster.folder / "lake"
        catalog = f"CREATE CATALOG c WITH ('type' = 'iceberg', 'catalog-type' = 'hadoop', 'warehouse' = '{lake}');"
        script = f"{catalog} DROP TABLE IF EXISTS c.d.t; CREATE TABLE c.d.t (n INT); {COUNTS} INSERT INTO c.d.t SELECT n FROM numbers;"
        for text, outcome in [(catalog + "CREATE DATABASE c.d;", "CREATE DATABASE c.d"), (script, "is submitted")]:
            self.write(text)
            self.browser.click("main button", "Submit…")
            self.fill(name="lake")
            self.confirm("Submit")
            self.outcome(outcome)
        self.until_the_end_of_the_test(self.jobs_named("lake")[0]["id"])
        first = lake / "d/t/metadata/v1.metadata.json"
        created = first.read_text()
        self.write(script + "CREATE TABLE c.d.u (n INT);")
        self.browser.click("main button", "Upgrade a job…")
        self.confirm("Dry run")
        self.browser.find(".dry-run", "CREATE TABLE c.d.u runs first")
        self.assertFalse((lake / "d/u").exists())
        self.confirm("Upgrade")
        self.outcome("Change 1 is done")
        self.assertTrue((lake / "d/u").exists())
        self.assertEqual(first.read_text(), created)

    def test_the_dry_run_of_an_edit_names_views_and_columns(self):
        self.until_the_end_of_the_test(
            self.cluster.submit_sql("filled", COUNTS + "CREATE MATERIALIZED VIEW n AS SELECT MAX(n) FROM numbers;")
        )
        self.write(COUNTS.replace("AS c", "AS c, 2 * COUNT(*) AS twice"))
        self.browser.click("main button", "Upgrade a job…")
        self.confirm("Dry run")
        self.browser.find(".dry-run", "(columns kept: rest, c; added: twice)")
        self.browser.find(".dry-run", "view 'n' is dropped with its state; to confirm that, check the box below")
        self.browser.click("dialog .check", "Drop the rows of this view: n")
        self.browser.until(lambda: "view 'n' is dropped with its state" in self.browser.texts(".dry-run li"), "the second dry run")
        self.confirm("Upgrade")
        self.outcome("with a backfill")

    def test_a_script_is_opened_from_a_file_and_is_in_no_address_and_no_storage(self):
        file = self.cluster.folder / "secret.sql"
        file.write_bytes(b"-- hunter2\r\nSELECT 1;\r\n")
        self.open("#/sql")
        self.browser.find("input[type=file]").send_keys(str(file))
        self.browser.until(lambda: self.browser.texts(".painted > div") == ["-- hunter2", "SELECT 1;", ""], "the file's lines")
        self.browser.click("main button", "Preview")
        self.wait_for_rows([["1"]])
        self.browser.click("nav a", "Jobs")
        self.browser.click("nav a", "SQL")
        self.browser.find(".painted", "hunter2")
        kept = "return JSON.stringify([location, history.state, localStorage, sessionStorage, document.cookie, performance.getEntries()])"
        self.assertNotIn("hunter2", self.browser.run(kept))

        self.browser.driver.execute_cdp_cmd("Page.setDownloadBehavior", {"behavior": "allow", "downloadPath": str(file.parent / "saved")})
        self.browser.click("main button", "Save")
        saved = file.parent / "saved/secret.sql"
        self.browser.until(lambda: saved.exists() and saved.read_bytes() == b"-- hunter2\nSELECT 1;\n", "the saved script")


if __name__ == "__main__":
    unittest.main()
