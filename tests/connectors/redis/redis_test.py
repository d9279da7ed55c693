#!/usr/bin/env python3
"""The connector redis against a real server."""

import unittest

from changelogs import check_versions
from harness import printed_by, worker_memory
from queue_servers import QueueTest, Redis
from run import SECONDS
from servers import rows_printed_by
from trials import TrialTest

redis = None


def setUpModule():
    global redis
    redis = Redis()


def entries_of(stream):
    """The names and values of all entries."""
    words = redis.ask(
        f"EVAL \"local all = {{}} for _, entry in ipairs(redis.call('XRANGE', '{stream}', '-', '+')) "
        "do all[#all + 1] = table.concat(entry[2], '|') end return all\" 0"
    )
    return [word for word in words if word]


class Streams(QueueTest):
    def test_columns_are_the_fields_of_entries(self):
        columns = "n INT, t STRING, d DECIMAL(5, 2), b BOOLEAN, y BYTES, ts TIMESTAMP(3)"
        kinds = redis.table("kinds", columns, "'stream' = 'kinds'", tls=True)
        self.sql(kinds + "INSERT INTO kinds VALUES (1, 'ä, \"b\"', 100, TRUE, x'ff', TIMESTAMP '2025-05-06 08:00:26.5');")
        self.sql(kinds + "INSERT INTO kinds (n, t) VALUES (2, '');")
        self.assertEqual(entries_of("kinds"), ['n|1|t|ä, "b"|d|100.00|b|true|y|/w==|ts|2025-05-06 08:00:26.5', "n|2|t|"])
        redis.ask("XADD kinds * other x n 3")
        self.assertEqual(
            self.first_rows(self.follow(kinds + "SELECT * FROM kinds;"), 3),
            ['+I[1, ä, "b", 100.00, true, [-1], 2025-05-06T08:00:26.500]', "+I[2, " + ", null" * 4 + "]", "+I[3" + ", null" * 5 + "]"],
        )
        self.assertIn("all its columns are NULL", self.sql(kinds + "INSERT INTO kinds (n) VALUES (CAST(NULL AS INT));", status=1))

    def test_sinks_and_their_batches_keep_within_the_memory_limit(self):
        script = """CREATE TABLE ids (id BIGINT) WITH ('connector' = 'datagen', 'rows-per-second' = '1000000',
                      'fields.id.kind' = 'sequence', 'fields.id.start' = '100000', 'fields.id.end' = '159999');"""
        script += redis.table("wide", "text STRING", "'stream' = 'wide', 'keep-entries' = '100'")
        script += "INSERT INTO wide SELECT REPEAT(CAST(id AS STRING), 1000) FROM (SELECT DISTINCT id FROM ids);"
        self.weir("sql", "--parallelism", "6", "--state-dir", "state", *worker_memory("256MiB"), "--max-failures", "1", stdin=script)
        info = redis.ask("XINFO STREAM wide")
        self.assertEqual(info[info.index("entries-added") + 1], "60000")

    def test_a_sink_trims_its_stream(self):
        trimmed = redis.table("trimmed", "n INT", "'stream' = 'trimmed', 'keep-entries' = '150'")
        self.sql(self.NUMBERS + trimmed + "INSERT INTO trimmed SELECT n FROM made;")
        entries = entries_of("trimmed")
        self.assertIn(len(entries), range(150, 300))  # Redis trims a hundred at a time
        self.assertEqual(entries[-150:], [f"n|{n}" for n in range(1851, 2001)])

    def test_a_field_has_the_row_in_a_format(self):
        redis.ask("SELECT 2", """XADD visits 1500-3 body '{"geo":{"city":"Oslo"}}'""")
        columns = "id STRING METADATA, geo ROW<city STRING>, ts TIMESTAMP_LTZ(3) METADATA FROM 'timestamp'"
        visits = redis.table("visits", columns, "'stream' = 'visits', 'database' = '2', 'format' = 'json', 'field' = 'body'")
        job = self.follow(visits + "SELECT ts, geo.city, id FROM visits;")
        self.assertEqual(self.first_rows(job, 1), ["+I[1970-01-01T00:00:01.500Z, Oslo, 1500-3]"])

    def test_changes_go_through_debezium(self):
        changes = redis.table("changes", "word STRING, n BIGINT", "'stream' = 'changes', 'format' = 'debezium-json'")
        self.sql(changes + "INSERT INTO changes VALUES ('a', 1);")
        redis.ask("XADD changes * value ''", """XADD changes * value '{"before":{"word":"a","n":1},"after":{"word":"a","n":2},"op":"u"}'""")
        rows = self.first_rows(self.follow(changes + "SELECT * FROM changes;"), 3)
        self.assertEqual([row[0] + row[2:] for row in rows], ["+[a, 1]", "-[a, 1]", "+[a, 2]"])

    def test_debezium_versions_keep_their_ids(self):
        check_versions(
            self,
            lambda columns: redis.table("versions", columns, "'stream' = 'versions', 'format' = 'debezium-json'"),
            lambda messages: redis.ask(*(f"XADD versions 1-{number} value '{text}'" for number, text in enumerate(messages))),
            "STRING METADATA FROM 'id'",
            lambda number: f"1-{number}",
        )

    def test_a_bad_entry_fails_with_its_id_or_is_skipped(self):
        redis.ask("XADD mixed 1-0 n 1", "XADD mixed 2-7 n many", "XADD mixed 3-0 n 3")
        self.assertIn("mixed:2-7", self.sql(redis.table("mixed", "n INT", "'stream' = 'mixed'") + "SELECT * FROM mixed;", status=1))
        mixed = redis.table("mixed", "n INT, id STRING METADATA", "'stream' = 'mixed', 'fields.ignore-parse-errors' = 'true'")
        self.assertEqual(self.first_rows(self.follow(mixed + "SELECT * FROM mixed;"), 2), ["+I[1, 1-0]", "+I[3, 3-0]"])

    def test_a_stream_that_is_deleted_fails_the_job(self):
        redis.ask("XADD gone 5-0 n 1", "XADD gone 6-0 n 2")
        job = self.follow(redis.table("gone", "n INT", "'stream' = 'gone'") + "SELECT * FROM gone;")
        self.wait_for(job, lambda: len(rows_printed_by(job)) == 2, "the rows")
        redis.ask("MULTI", "DEL gone", "XADD gone 9-0 n 3", "EXEC")
        self.assertEqual(job.wait(SECONDS), 1)
        self.assertIn("deleted and recreated", printed_by(job))

    def test_entries_and_hashes_are_written_once_through_kills(self):
        numbers = redis.table("numbers", "n INT", "'stream' = 'numbers'")
        self.sql(self.NUMBERS + numbers + "INSERT INTO numbers SELECT n FROM made;")
        job = self.through_kills(
            numbers
            + redis.table("copied", "n INT", "'stream' = 'copied', 'format' = 'csv'")
            + redis.table("sums", "k INT PRIMARY KEY NOT ENFORCED, total INT", "'prefix' = 'sum:'")
            + """INSERT INTO copied SELECT n FROM numbers;
                 INSERT INTO sums SELECT n % 7, SUM(n) FROM numbers GROUP BY n % 7 HAVING COUNT(*) <> 285;""",
            lambda: int(redis.ask("XLEN copied")[0]),
        )
        sums = [str(sum(range(k, 2001, 7))) if 1 <= k <= 5 else "" for k in range(7)]
        self.wait_for(job, lambda: redis.ask(*(f"HGET sum:{k} total" for k in range(7))) == sums, "the sums")
        self.wait_for(job, lambda: len(set(entries_of("copied"))) == 2000, "all rows")
        self.assertCountEqual(entries_of("copied"), [f"value|{n}" for n in range(1, 2001)])


class Trials(TrialTest):
    def test_a_stream_keeps_its_entries_and_groups(self):
        redis.ask("XADD tried 1-0 id 1", "XADD tried 2-0 id 2", "XGROUP CREATE tried others 0")
        options = redis.options() + ", 'stream' = 'tried', 'keep-entries' = '1'"
        self.check_contract(options, lambda: redis.ask("XINFO STREAM tried FULL", "DBSIZE"))


class Channels(QueueTest):
    def test_messages_have_their_channel(self):
        columns = "line STRING, channel STRING METADATA"
        job = self.follow(redis.table("heard", columns, "'channel' = 'news.*', 'format' = 'raw'") + "SELECT * FROM heard;")
        self.wait_for(job, lambda: redis.ask("PUBSUB NUMPAT") == ["1"], "the subscription")
        said = redis.table("said", columns, "'channel' = 'news.all', 'format' = 'raw'")
        self.sql(said + "INSERT INTO said VALUES ('one', 'news.a'), ('two', 'other'), ('three', CAST(NULL AS STRING));")
        self.assertEqual(self.first_rows(job, 2), ["+I[one, news.a]", "+I[three, news.all]"])


class Keys(QueueTest):
    ASKED = """CREATE VIEW asked AS SELECT *, PROCTIME() AS pt
               FROM (VALUES ('a:b', 1), ('c', 2), ('c', 3), (CAST(NULL AS STRING), 1), ('a:b', 1)) AS t (shop, item);
               SELECT a.item, p.shop, p.price FROM asked a LEFT JOIN prices FOR SYSTEM_TIME AS OF a.pt AS p ON """

    def prices(self, options):
        return redis.table("prices", "shop STRING, item INT, price INT, PRIMARY KEY (shop, item) NOT ENFORCED", options)

    def test_rows_are_upserted_and_looked_up(self):
        for prefix, options, command, stored in [
            ("hash", "'expire-after' = '1 h'", "HGETALL", ["shop", "a:b", "item", "1", "price", "10"]),
            ("json", "'format' = 'json', 'expire-after' = '1 h'", "GET", ['{"shop":"a:b","item":1,"price":10}']),
            ("bare", "'format' = 'csv', 'value.fields-include' = 'EXCEPT_KEY', 'expire-after' = '1 h'", "GET", ["10"]),
        ]:
            prices = self.prices(f"'prefix' = '{prefix}:', {options}")
            self.sql(prices + "INSERT INTO prices VALUES ('a:b', 1, 9), ('c', 2, 20), ('a:b', 1, 10);")
            self.assertEqual(redis.ask(rf"{command} {prefix}:a\:b:1"), stored)
            self.assertGreater(int(redis.ask(f"TTL {prefix}:c:2")[0]), 0)
            lookup = prices + self.ASKED + "a.item = p.item AND a.shop = p.shop"
            missing = ["+I[3, null, null]", "+I[1, null, null]"]
            self.assertEqual(self.rows(lookup), ["+I[1, a:b, 10]", "+I[2, c, 20]", *missing, "+I[1, a:b, 10]"])
            self.assertEqual([row for row in self.rows(lookup + " AND p.price = 20") if "null" not in row], ["+I[2, c, 20]"])
            self.assertEqual([row for row in self.rows(lookup + " AND p.price = a.item * 20") if "null" not in row], [])

    def test_an_empty_field_is_null_unless_it_is_text(self):
        redis.ask('HSET gaps:c:2 price ""', 'XADD gaps 1-0 n "" b "" d "" t "" s "" c ""', "XADD iso 1-0 t 2025-05-06T07:08:09")
        lookup = self.prices("'prefix' = 'gaps:'") + self.ASKED + "a.item = p.item AND a.shop = p.shop"
        self.assertIn("+I[2, c, null]", self.rows(lookup))
        gaps = redis.table("gaps", "n INT, b BOOLEAN, d DECIMAL(5, 2), t TIMESTAMP(3), s STRING, c VARCHAR(3)", "'stream' = 'gaps'")
        self.assertEqual(self.rows(gaps + "SELECT * FROM gaps LIMIT 1;"), ["+I[null, null, null, null, , ]"])
        iso = redis.table("iso", "t TIMESTAMP(3)", "'stream' = 'iso'")
        self.assertIn("set 'fields.timestamp-format.standard' to 'ISO-8601'", self.sql(iso + "SELECT * FROM iso;", status=1))

    def test_a_null_removes_its_field_and_no_other(self):
        redis.ask("HSET stock:c:2 price 5 note kept")
        self.sql(self.prices("'prefix' = 'stock:'") + "INSERT INTO prices (shop, item) VALUES ('c', 2);")
        self.assertEqual(redis.ask("HGETALL stock:c:2"), ["note", "kept", "shop", "c", "item", "2"])

    def test_a_key_that_cannot_be_read_or_written_is_named(self):
        redis.ask("HSET bad:c:2 price much", "SET other:c:2 5")
        lookup = self.ASKED + "a.item = p.item AND a.shop = p.shop"
        self.assertIn("its key is 'bad:c:2'", self.sql(self.prices("'prefix' = 'bad:'") + lookup, status=1))
        other = self.prices("'prefix' = 'other:'")
        self.assertIn("wrong kind of value: other:c:2", self.sql(other + lookup, status=1))
        self.assertIn("wrong kind of value", self.sql(other + "INSERT INTO prices VALUES ('c', 2, 1);", status=1))
        self.sql(self.prices("'prefix' = 'other:', 'sink.errors' = 'skip'") + "INSERT INTO prices VALUES ('c', 2, 1), ('c', 3, 7);")
        self.assertEqual(redis.ask("GET other:c:2", "HGET other:c:3 price"), ["5", "7"])


class Refusals(QueueTest):
    def test_what_cannot_run_is_named(self):
        keyed = "n INT PRIMARY KEY NOT ENFORCED"
        for columns, options, message in [
            ("n INT", "'database' = '1'", "option 'stream' or 'channel' or 'prefix' is missing"),
            ("n INT", "'stream' = 's', 'channel' = 'c'", "'channel' cannot be given with 'stream'"),
            ("n INT", "'channel' = 'c'", "option 'format' is missing"),
            ("n ARRAY<INT>", "'stream' = 's'", "a field in Redis cannot hold ARRAY<INT>"),
            (keyed, "'stream' = 's'", "cannot keep a PRIMARY KEY"),
            ("n INT", "'prefix' = 'p'", "needs a PRIMARY KEY"),
            (keyed, "'prefix' = 'p'", "keys in Redis cannot be scanned"),
        ]:
            self.refused(redis.table("t", columns, options) + "SELECT * FROM t;", message)
        prices = Keys().prices("'prefix' = 'p'")
        self.refused(prices + Keys.ASKED + "a.item = p.item;", "has none for 'shop'")

    def test_a_password_is_never_shown(self):
        table = redis.table("t", "n INT", "'stream' = 's'").replace(
            "'password.from-environment' = 'SHOP_PASSWORD'", "'password' = 'hunter2'"
        )
        said = self.sql(table + "SHOW CREATE TABLE t; EXPLAIN SELECT * FROM t; SELECT * FROM t;", status=1)
        self.assertIn("WRONGPASS", said)
        self.assertNotIn("hunter2", said)


if __name__ == "__main__":
    unittest.main()
