#!/usr/bin/env python3
"""Parquet files between Weir, pyarrow and DuckDB."""

import os
import re
import shutil
import signal
import subprocess
import unittest
from datetime import date, datetime
from decimal import Decimal
from pathlib import Path

from harness import WEIR, is_sanitized, printed_by
from parquet_rows import ParquetTest, files, pa, pq
from run import SECONDS
from wheels import wheel


class Parquet(ParquetTest):
    def test_all_types_are_copied_with_every_compression(self):
        given, columns = self.write_all_types(5000)
        source = "given"
        for number, codec in enumerate(["uncompressed", "snappy", "gzip", "zstd", "lz4_raw", "brotli"]):
            more = f", 'parquet.compression' = '{codec}', 'parquet.write.int64.timestamp' = '{number > 3}', 'parquet.block.size' = '50kb'"
            self.sql(files(source, columns) + files(codec, columns, more) + f"INSERT INTO {codec} SELECT * FROM {source};")
            self.assert_same(pq.read_table(self.folder / codec, coerce_int96_timestamp_unit="us"), given)
            footer = pq.read_metadata(next((self.folder / codec).iterdir()))
            self.assertIn(footer.row_group(1).column(0).compression.lower(), codec)
            source = codec

    def test_parts_roll_by_size_when_rows_come_a_few_at_a_time(self):
        self.write("t", {"n": range(5000)}, row_group_size=10)
        self.sql(files("t", "n INT") + files("u", "n INT", ", 'sink.rolling-policy.file-size' = '4kb'") + "INSERT INTO u SELECT n FROM t;")
        self.assertGreater(len(os.listdir(self.folder / "u")), 3)
        self.assertEqual(sorted(pq.read_table(self.folder / "u")["n"].to_pylist()), list(range(5000)))

    def test_records_are_copied(self):
        given = self.copy_records()
        self.assert_same(pq.read_table(self.folder / "out/files"), given)
        self.assertCountEqual(os.listdir(self.folder / "out/files"), ["paid", "open"])

    def test_each_row_is_there_once_after_kills(self):
        sink = files("copied", "id BIGINT, k INT", parts="PARTITIONED BY (k)")
        ids = self.copy_through_kills(sink, lambda: len(list(self.folder.glob("copied/*/part*"))))
        self.assertEqual(sorted(pq.read_table(self.folder / "copied")["id"].to_pylist()), ids)
        rows = wheel("duckdb").sql(f"SELECT id, k FROM '{self.folder}/copied/*/*.parquet' ORDER BY id").fetchall()
        self.assertEqual(rows, [(n, n % 2) for n in ids])
        self.assertEqual(self.rows(sink + "SELECT k, id FROM copied WHERE k = 1 AND id < 3;"), ["+I[1, 1]"])

    def test_int96_keeps_nanoseconds_and_follows_the_zone(self):
        table = "SET 'table.local-time-zone' = 'Asia/Tokyo';" + files("t", "a TIMESTAMP(9)")
        self.sql(table + "INSERT INTO t VALUES (TIMESTAMP '9999-12-31 23:00:00.123456789');")
        self.assertEqual(self.rows(table + "SELECT a FROM t;"), ["+I[9999-12-31T23:00:00.123456789]"])
        in_utc = "SELECT a FROM t /*+ OPTIONS('parquet.utc-timezone' = 'true') */;"
        self.assertEqual(self.rows(table + in_utc), ["+I[9999-12-31T14:00:00.123456789]"])

    def test_times_before_1970_are_rounded_down(self):
        self.write("t", {"a": pa.array([-1, None, 1_999_999_999], pa.timestamp("ns"))})
        for digits, rest in [(0, ""), (2, ".990"), (5, ".999990")]:
            wanted = [f"+I[1969-12-31T23:59:59{rest}]", "+I[null]", f"+I[1970-01-01T00:00:01{rest}]"]
            self.assertEqual(self.rows(files("t", f"a TIMESTAMP({digits})") + "SELECT a FROM t;"), wanted)

    def test_large_rows_are_decoded_a_few_at_a_time(self):
        self.write("t", {"s": ["x" * 200_000] * 1000}, use_dictionary=False, compression="zstd", write_batch_size=1)
        job = self.follow(files("t", "s STRING", ", 'source.monitor-interval' = '1h'") + "SELECT CHAR_LENGTH(s) FROM t;")
        self.wait_for(job, lambda: printed_by(job).count("+I[200000]") == 1000, "all rows")
        if not is_sanitized():  # a sanitizer keeps freed memory
            self.assertLess(int(re.search(r"VmHWM:\s*(\d+) kB", Path(f"/proc/{job.pid}/status").read_text())[1]), 200_000)

    def test_only_wanted_columns_are_read(self):
        self.write("t", {"r": [{"a": "damaged", "b": 1}, None]}, compression="none", write_page_checksum=True)
        (self.folder / "t").write_bytes((self.folder / "t").read_bytes().replace(b"damaged", b"DAMAGED"))
        table = files("t", "r ROW<a STRING, b INT>")
        self.assertEqual(self.rows(table + "SELECT r.b FROM t;"), ["+I[1]", "+I[null]"])
        self.assertEqual(self.rows(table + "SELECT 7 FROM t;"), ["+I[7]", "+I[7]"])
        self.fails(table + "SELECT r.a FROM t;", "checksum")

    def test_columns_are_found_by_name_and_widened(self):
        self.write("t/1", {"UserId": pa.array([1], pa.uint8()), "r": [{"old": 1}]})
        self.write("t/2", {"note": pa.array(["x"]).dictionary_encode(), "user_id": [2]})
        script = files("t", "user_id DECIMAL(5, 1), note STRING, r ROW<young INT>") + "SELECT * FROM t;"
        self.assertCountEqual(self.rows(script), ["+I[1.0, null, +I[null]]", "+I[2.0, x, null]"])
        self.assertIn("has no column 'note'", self.sql(script))

    def test_uuids_are_spelled_out_and_intervals_are_no_texts(self):
        small, large = "00000000-0000-0000-0000-00000000002a", "f0000000-0000-4000-8000-0000000000ff"
        wheel("duckdb").sql(f"""COPY (SELECT u::UUID AS u, [u::UUID] AS us, INTERVAL 1 DAY AS i
                                      FROM (VALUES ('{small}'), (NULL), ('{large}')) v (u)) TO '{self.folder}/t' (FORMAT parquet)""")
        self.assertEqual(
            self.rows(files("t", "u STRING, us ARRAY<STRING>") + "SELECT * FROM t;"), [f"+I[{u}, [{u}]]" for u in (small, "null", large)]
        )
        self.assertEqual(self.rows(files("t", "u BYTES") + "SELECT * FROM t;")[0], f"+I[{[0] * 15 + [42]}]")
        self.fails(files("t", "i STRING") + "SELECT * FROM t;", "its column 'i' has the type Interval, which is not a string type")

    def test_partitions_of_other_writers_are_read(self):
        keys = {"the city": ["Oslo", None], "vip": [True, None], "_n": [7, None]}
        pq.write_to_dataset(pa.table({"id": [1, 2], **keys}), self.folder / "t", partition_cols=list(keys))
        table = files("t", "id INT, `the city` STRING, vip BOOLEAN, _n INT", parts="PARTITIONED BY (`the city`, vip, _n)")
        self.assertCountEqual(self.rows(table + "SELECT * FROM t;"), ["+I[1, Oslo, true, 7]", "+I[2, null, null, null]"])
        said = self.sql(table.replace("vip", "Vip") + "SELECT * FROM t;")
        self.assertEqual(said.count("PARTITIONED BY needs the folders the city=VALUE/Vip=VALUE/_n=VALUE/"), 1, said)

    def test_what_does_not_fit_is_named(self):
        self.write("t", {"n": [300, None], "s": [b"\xff", b""], "d": [Decimal("1.25"), None]})
        for column, message in {
            "n TINYINT": "its column 'n' has 300, which does not fit int8",
            "n INT NOT NULL": "its column 'n' has a NULL",
            "n STRING": "its column 'n' cannot be read as STRING; declare it as BIGINT",
            "d BIGINT": "1.25, which does not fit int64; declare it as DECIMAL(3, 2)",
            "s STRING": "not UTF-8",
            "d DECIMAL(5, 1)": "1.25, which does not fit decimal(5,1)",
            "gone INT NOT NULL": "it has no column 'gone'",
        }.items():
            self.fails(files("t", column) + "SELECT * FROM t;", message)
        self.refused(files("t", "n INT", ", 'parquet.compression' = 'lzo'") + "INSERT INTO t VALUES (1);", "parquet.compression")

    def test_neighboring_types_are_converted(self):
        def write(name, **changes):
            values = {"n": [3.0, None], "d": [Decimal("0.10"), None], "w": [Decimal("7.00"), None], "f": [0.5, None], "s": ["x", None]}
            self.write(name, values | {"dt": [date(1969, 1, 2), None], "ts": [datetime(1969, 1, 2), None]} | changes)

        table = files("t", "n BIGINT, d DOUBLE, w INT, f FLOAT, dt TIMESTAMP(0), ts DATE, s STRING")
        write("t/a")
        write("t/b", s=pa.nulls(2, pa.float64()))
        query = "SELECT n, d, f, s FROM t WHERE w = 7 AND dt = TIMESTAMP '1969-01-02 00:00:00' AND ts = DATE '1969-01-02';"
        self.assertEqual(self.rows(table + query), ["+I[3, 0.1, 0.5, x]", "+I[3, 0.1, 0.5, null]"])
        for column, value in {"n": 3.5, "f": 0.1, "s": 1.0, "ts": datetime(1969, 1, 2, 3)}.items():
            write("t/b", **{column: [value, None]})
            self.fails(table + "SELECT * FROM t;", "declare it as " + ("TIMESTAMP(6)" if column == "ts" else "DOUBLE"))

    def test_damaged_files_fail_with_their_name(self):
        _, columns = self.write_all_types(20)
        script, file = files("given", columns) + "SELECT * FROM given;", self.folder / "given/all"
        whole = file.read_bytes()
        for damaged, message in [(b"", "truncated"), (whole[:-9], "truncated"), (whole[-99:], "corrupt"), (whole[:-1] + b"E", "encrypted")]:
            file.write_bytes(damaged)
            self.fails(script, "given/all: it is " + message)
        script = files("given", columns) + f"CREATE TABLE void ({columns}) WITH ('connector' = 'blackhole');"
        for _ in range(20):
            damaged = bytearray(whole)
            damaged[self.chance.randrange(len(whole))] = self.chance.randrange(256)
            file.write_bytes(damaged)
            done = self.completed("sql", stdin=script + "INSERT INTO void SELECT * FROM given;")
            self.assertTrue(done.returncode == 0 or (done.returncode == 1 and "cannot read" in done.stderr), done)

    def test_a_replaced_file_is_not_read_on(self):
        self.write("t", {"n": range(10_000)})
        script = "SET 'weir.source.rows-per-second' = '50';" + files("t", "n INT") + files("u", "n INT") + "INSERT INTO u SELECT n FROM t;"
        job = self.run_on(script, 1)
        self.wait_for(job, lambda: list(self.folder.glob("u/part*")), "a part")
        self.kill(job)
        self.write("t", {"n": range(1, 10_001)})
        job = self.run_on(script, 1, "--resume")
        self.assertEqual(job.wait(SECONDS), 1)
        self.assertIn("it was replaced while it was read", printed_by(job))

    def test_a_file_may_be_touched_while_it_is_read_but_not_overwritten(self):
        def write(first):
            self.write("t", {"n": range(first, first + 10_000)}, row_group_size=10, compression="none")

        write(0)
        job = self.follow("SET 'weir.source.rows-per-second' = '100';" + files("t", "n INT") + "SELECT n FROM t;")
        self.wait_for(job, lambda: "+I[0]" in printed_by(job), "a row")
        os.utime(self.folder / "t", (0, 0))
        later = f"+I[{printed_by(job).count('+I') + 30}]"
        self.wait_for(job, lambda: later in printed_by(job), "more rows")
        job.send_signal(signal.SIGSTOP)
        write(10_000)
        job.send_signal(signal.SIGCONT)
        self.assertEqual(job.wait(SECONDS), 1)
        self.assertIn("it was replaced while it was read", printed_by(job))
        self.assertNotRegex(printed_by(job), r"\+I\[\d{5}")

    def test_a_followed_file_is_read_when_it_is_whole(self):
        self.write("t/2", {"n": [2]})
        with pq.ParquetWriter(self.folder / "t/1", pa.schema({"n": pa.int64()})) as unfinished:
            job = self.follow(files("t", "n INT", ", 'source.monitor-interval' = '50ms'") + "SELECT n FROM t;")
            self.wait_for(job, lambda: "+I[2]" in printed_by(job), "the whole file")
            unfinished.write(pa.table({"n": [1]}))
        self.write("t/3", {"n": [3]})
        self.assertCountEqual(self.first_rows(job, 3), ["+I[1]", "+I[2]", "+I[3]"])

    def test_many_files_that_overlap_in_time_have_no_late_rows(self):
        for number in range(20):
            self.write(f"t/{number}", {"ts": pa.array(range(number, 400_000, 20), pa.timestamp("ms"))})
        query = "SELECT COUNT(*) FROM TABLE(TUMBLE(TABLE t, DESCRIPTOR(ts), INTERVAL '40' SECOND)) GROUP BY window_start, window_end;"
        self.assertEqual(self.rows(files("t", "ts TIMESTAMP(3), WATERMARK FOR ts AS ts") + query), ["+I[40000]"] * 10)

    def test_arrow_is_needed_only_for_parquet(self):
        job = self.follow("CREATE TABLE t (n INT) WITH ('connector' = 'datagen', 'rows-per-second' = '10'); SELECT n FROM t;")
        self.wait_for(job, lambda: "+I" in printed_by(job), "a row")
        self.assertNotIn("libarrow", Path(f"/proc/{job.pid}/maps").read_text())
        (self.folder / "bin").mkdir()
        alone, script = shutil.copy(WEIR, self.folder / "bin"), files("t", "n INT") + "SELECT n FROM t;"
        done = subprocess.run([alone, "sql"], input=script, capture_output=True, text=True, timeout=SECONDS, check=False)
        self.assertIn("the format 'parquet' is not installed; install the package weir-sql-parquet", done.stderr)


if __name__ == "__main__":
    unittest.main()
