#!/usr/bin/env python3
"""The connectors kafka and upsert-kafka against a real broker."""

import json
import subprocess
import unittest

from catalogs import CatalogTest
from changelogs import changelog, check_versions
from run import SECONDS
from servers import Broker, Registry, ScriptTest, rows_printed_by

ALL = "'scan.startup.mode' = 'earliest-offset', 'scan.bounded.mode' = 'latest-offset'"
broker = None


def setUpModule():
    global broker
    broker = Broker(guarded=True)


def table(name, columns, *options, topic=None, connector="kafka"):
    return f"CREATE TABLE {name} ({columns}) WITH ({', '.join([broker.options(topic or name, connector), *options])});\n"


class Reading(ScriptTest):
    def test_keys_values_and_metadata(self):
        broker.create("visits")
        broker.send(
            "visits",
            [
                ({"id": 1}, {"page": "a", "geo": {"city": "Oslo"}}),
                ({"id": 2}, None),
                (None, {"page": "keyless"}),
                ({"id": 3}, {"page": "b"}),
            ],
            "-H",
            "via=web",
            "-H",
            "none",
            partition=2,
        )
        visits = table(
            "visits",
            """k_id INT, page STRING, geo ROW<city STRING>, topic STRING METADATA VIRTUAL, `partition` INT METADATA VIRTUAL,
                       `offset` BIGINT METADATA VIRTUAL, headers MAP<STRING, BYTES> METADATA, ts TIMESTAMP_LTZ(3) METADATA FROM 'timestamp',
                       clock STRING METADATA FROM 'timestamp-type' VIRTUAL""",
            ALL,
            "'key.format' = 'json', 'key.fields' = 'k_id'",
            "'key.fields-prefix' = 'k_', 'value.format' = 'json', 'value.fields-include' = 'EXCEPT_KEY'",
        )
        said = self.sql(
            visits
            + """SELECT k_id, page, geo.city, topic, `partition`, `offset`, CAST(headers['via'] AS STRING), CARDINALITY(headers),
                                    YEAR(ts) > 2000, clock FROM visits;"""
        )
        self.assertEqual(
            [line for line in said.splitlines() if line.startswith("+I")],
            ["+I[1, a, Oslo, visits, 2, 0, web, 2, true, CreateTime]", "+I[3, b, null, visits, 2, 3, web, 2, true, CreateTime]"],
        )
        self.assertIn("a message without a key is left out", said)

    def test_the_newest_rows_of_upserts_have_a_time_to_live(self):
        broker.create("levels")
        broker.send("levels", [({"k": 1}, {"k": 1, "v": 1})])
        levels = table(
            "levels", "k INT PRIMARY KEY NOT ENFORCED, v INT", "'key.format' = 'json', 'value.format' = 'json'", connector="upsert-kafka"
        )
        job = self.follow(f"SET 'table.exec.state.ttl' = '1 ms'; {levels} SELECT v FROM levels;")
        self.wait_for(job, lambda: rows_printed_by(job), "the first row")
        broker.send("levels", [({"k": 1}, {"k": 1, "v": 2})])
        self.assertEqual(self.first_rows(job, 2), ["+I[1]", "+I[2]"])

    def test_a_tombstone_needs_an_event_time_only_in_a_temporal_join(self):
        broker.create("rates")
        rates = [({"k": k}, {"k": k, "ts": "2025-05-06 08:00:00"}) for k in (1, 2)]
        broker.send("rates", [*rates, ({"k": 1}, None)])
        tables = table(
            "rates",
            "k INT PRIMARY KEY NOT ENFORCED, ts TIMESTAMP(3), WATERMARK FOR ts AS ts",
            "'key.format' = 'json', 'value.format' = 'json', 'scan.bounded.mode' = 'latest-offset'",
            connector="upsert-kafka",
        )
        tables += """CREATE TABLE orders (k INT, ts TIMESTAMP(3), WATERMARK FOR ts AS ts)
                     WITH ('connector' = 'datagen', 'number-of-rows' = '1');"""
        window = "SELECT SUM(k) FROM TUMBLE(TABLE rates, DESCRIPTOR(ts), INTERVAL '1' HOUR) GROUP BY window_start, window_end;"
        self.assertEqual(self.rows(tables + window), ["+I[2]"])
        join = "SELECT o.k FROM orders o JOIN rates FOR SYSTEM_TIME AS OF o.ts AS r ON o.k = r.k;"
        self.assertIn("take the time from metadata", self.sql(tables + join, status=1))

    def test_where_reading_begins_and_ends(self):
        broker.create("steps")
        self.sql(
            table("steps", "n INT, ts TIMESTAMP_LTZ(3) METADATA FROM 'timestamp'", "'format' = 'csv', 'sink.partitioner' = 'fixed'")
            + "INSERT INTO steps SELECT n, TO_TIMESTAMP_LTZ(n * 1000, 3) FROM (VALUES (1), (2), (3), (4)) AS t (n);"
        )
        self.assertEqual(broker.read("steps", "%p %T %s"), ["0 1000 1", "0 2000 2", "0 3000 3", "0 4000 4"])

        def script(start, end="'latest-offset'"):
            return (
                table("steps", "n INT", f"'format' = 'csv', 'scan.startup.mode' = {start}, 'scan.bounded.mode' = {end}")
                + "SELECT n FROM steps;"
            )

        def read(*modes):
            return [int(row[3:-1]) for row in self.rows(script(*modes))]

        self.assertEqual(read("'latest-offset'"), [])
        self.assertEqual(
            read("'timestamp', 'scan.startup.timestamp-millis' = '1500'", "'timestamp', 'scan.bounded.timestamp-millis' = '4000'"), [2, 3]
        )
        self.assertEqual(read("'specific-offsets', 'scan.startup.specific-offsets' = 'partition:0,offset:2;partition:1,offset:0'"), [3, 4])
        group = "'group-offsets', 'properties.group.id' = "
        self.assertIn("has committed no offset for steps/0", self.sql(script(group + "'one'"), status=1))
        self.assertEqual(read(group + "'two', 'properties.auto.offset.reset' = 'latest'"), [])
        group += "'one', 'properties.auto.offset.reset' = 'earliest'"
        first_three = script(group, "'specific-offsets', 'scan.bounded.specific-offsets' = 'partition:0,offset:3'")
        self.assertEqual(self.sql(first_three, "--state-dir", "state"), "+I[1]\n+I[2]\n+I[3]\n")
        self.assertEqual(read(group), [4])

    def test_temporary_checkpoints_commit_only_published_rows(self):
        def source(group, *options):
            reading = f"'format' = 'csv', 'properties.group.id' = '{group}', 'properties.auto.offset.reset' = 'earliest'"
            return table("t", "n INT", reading, *options, topic="owed")

        def left(group):
            return len(self.rows(source(group, bounded) + "TABLE t"))  # without checkpoints, this commits nothing

        bounded, temporary = "'scan.bounded.mode' = 'latest-offset'", "SET 'execution.checkpointing.interval' = '100 ms';"
        broker.create("owed")
        broker.send("owed", ["1", "2", "3"])
        files = "CREATE TABLE u (n INT) WITH ('connector' = 'filesystem', 'path' = 'out', 'format' = 'csv');"
        job = self.follow(temporary + source("filing") + files + "INSERT INTO u TABLE t")
        self.wait_for(job, lambda: left("filing") == 0, "the offsets")
        self.kill(job)
        self.assertEqual(len(self.rows(files + "TABLE u")), 3)
        for group, rest, *options in [("careful", 3), ("eager", 0, "'scan.commit-despite-temporary-state' = 'true'")]:
            job = self.follow(temporary + source(group, *options) + "SELECT SUM(n) FROM t")
            self.wait_for(job, lambda job=job: any("[6]" in row for row in rows_printed_by(job)), "the sum")
            job.terminate()
            self.assertEqual(job.wait(SECONDS), 0)
            self.assertEqual(left(group), rest)
        self.sql(temporary + source("careful", bounded) + "SELECT SUM(n) FROM t")
        self.assertEqual(left("careful"), 0)

    def test_several_topics_are_written_and_read(self):
        broker.create("log-a", "log-b")
        logs = table("logs", "line STRING, topic STRING METADATA", "'format' = 'raw'", ALL, topic="log-a;log-b")
        self.sql(logs + "INSERT INTO logs VALUES ('one', 'log-a'), ('two', 'log-b'), (CAST(NULL AS STRING), 'log-b');")
        self.assertIn("not one of the table's topics: 'other'", self.sql(logs + "INSERT INTO logs VALUES ('three', 'other');", status=1))
        for tables in (logs, logs.replace("'topic' = 'log-a;log-b'", "'topic-pattern' = 'log-.'")):
            self.assertCountEqual(self.rows(tables + "SELECT * FROM logs;"), ["+I[one, log-a]", "+I[two, log-b]", "+I[null, log-b]"])

    def test_a_pattern_has_javas_syntax(self):
        broker.create("Java.1", "javax2")
        broker.send("Java.1", [{"n": 1}])
        broker.send("javax2", [{"n": 2}])
        for pattern, wanted in {r"(?i)JAVA.\d": [1, 2], r"\QJava.\E\p{Digit}": [1], "javax[[:digit:]]": [2]}.items():
            script = table("t", "n INT", "'format' = 'json'", ALL).replace("'topic' = 't'", f"'topic-pattern' = '{pattern}'")
            self.assertCountEqual(self.rows(script + "SELECT * FROM t;"), [f"+I[{n}]" for n in wanted])
        both = table("t", "n INT, topic STRING METADATA", "'format' = 'json'", ALL)
        both = both.replace("'topic' = 't'", "'topic-pattern' = '(?i)JAVAX2'")
        self.sql(both + "INSERT INTO t VALUES (3, 'javax2');")
        self.assertCountEqual(self.rows(both + "SELECT n FROM t;"), ["+I[2]", "+I[3]"])

    def test_a_partition_without_an_end_offset_is_not_read(self):
        broker.create("ends")
        for partition in range(3):
            broker.send("ends", [{"n": 10 * partition + n} for n in range(3)], partition=partition)
        ends = "'scan.bounded.mode' = 'specific-offsets', 'scan.bounded.specific-offsets' = 'partition:1,offset:2'"
        script = table("ends", "n INT", "'format' = 'json', 'scan.startup.mode' = 'earliest-offset'", ends)
        self.assertEqual(self.rows(script + "SELECT * FROM ends;"), ["+I[10]", "+I[11]"])

    def test_other_properties_are_ignored_with_a_notice(self):
        broker.create("tuned")
        broker.send("tuned", [{"n": 1}])
        names = [
            "ssl.cipher.suites",
            "ssl.keymanager.algorithm",
            "ssl.provider",
            "exclude.internal.topics",
            "compression.lz4.level",
            "own.thing",
        ]
        script = table("tuned", "n INT", "'format' = 'json'", ALL, *(f"'properties.{name}' = 'x'" for name in names))
        said = self.sql(script + "SELECT * FROM tuned;")
        for expected in ["+I[1]", *(f"'properties.{name}' only tunes Flink" for name in names)]:
            self.assertIn(expected, said)

    def test_json_that_is_parsed_in_batches_keeps_its_keys_and_offsets(self):
        messages, expected = [], []
        for n in range(5000):
            key, value = {"k": n}, {"n": n}
            odd = [("{broken", value), (None, value), (key, None), (key, "{broken"), (key, f'[{{"n": {n}}}, {{broken')]
            rows = self.chance.choices([1, 2, 0], [94, 1, 5])[0]
            messages.append(self.chance.choice(odd) if rows == 0 else (key, value if rows == 1 else json.dumps([value, value])))
            expected += [f"+I[{n}, {n}, {n}]"] * rows
        broker.create("batched")
        broker.send("batched", messages)
        formats = [f"'{side}.format' = 'json', '{side}.json.ignore-parse-errors' = 'true'" for side in ("key", "value")]
        fields = "'key.fields' = 'k', 'value.fields-include' = 'EXCEPT_KEY'"
        batched = table("batched", "k INT, n INT, `offset` BIGINT METADATA VIRTUAL", ALL, fields, *formats)
        self.assertEqual(self.rows(batched + "SELECT * FROM batched;"), expected)

    def test_changes_that_are_parsed_in_batches_stay_apart(self):
        messages, expected = [], []
        for n in range(5000):
            operation = self.chance.choice("cud")
            before, after = {"n": -n} if operation != "c" else None, {"n": n} if operation != "d" else None
            change = {"before": before, "after": after, "source": {"lsn": n, "xmin": None}, "op": operation}
            key, value = json.dumps({"k": n}), json.dumps(change)
            same = [(key, value + value), (key, json.dumps(change, indent=1)), (key, json.dumps(change | {"source": [n]}))]
            lost = [
                (key, ""),
                ("{broken", value),
                ("", value),
                (key, value[:20]),
                (key, value[20:]),
                (key, json.dumps(change | {"op": "?"})),
            ]
            message = self.chance.choices([(key, value), self.chance.choice(same), self.chance.choice(lost)], [94, 2, 4])[0]
            messages.append("\t".join(message))
            if message not in lost:
                expected += [f"[{n}, {row['n']}, {n}]" for row in (before, after) if row]
        broker.create("envelopes")
        broker.kcat("-P", "-t", "envelopes", "-p", "0", "-K", "\t", "-D", "|", "-Z", stdin="|".join(messages).encode())
        sides = {"key": "json", "value": "debezium-json"}
        formats = [f"'{side}.format' = '{name}', '{side}.{name}.ignore-parse-errors' = 'true'" for side, name in sides.items()]
        fields = "'key.fields' = 'k', 'value.fields-include' = 'EXCEPT_KEY'"
        envelopes = table("envelopes", "k INT, n INT, `offset` BIGINT METADATA VIRTUAL", ALL, fields, *formats)
        self.assertEqual([row[2:] for row in self.rows(envelopes + "SELECT * FROM envelopes;")], expected)

    def test_a_bad_change_within_a_batch_fails_with_its_place(self):
        broker.create("unknown")
        broker.send("unknown", [{"after": {"n": n}, "op": "?" if n == 150 else "c"} for n in range(200)])
        unknown = table("unknown", "n INT", "'format' = 'debezium-json'", ALL)
        self.assertIn("unknown/0:150:1: ", self.sql(unknown + "SELECT * FROM unknown;", status=1))

    def test_a_bad_message_fails_with_its_place_or_is_skipped(self):
        broker.create("mixed")
        broker.send("mixed", [{"n": 1}, "{broken", {"n": 3}], partition=1)
        self.assertIn("mixed/1:1", self.sql(table("mixed", "n INT", "'format' = 'json'", ALL) + "SELECT * FROM mixed;", status=1))
        self.assertEqual(
            self.rows(table("mixed", "n INT", "'format' = 'json', 'json.ignore-parse-errors' = 'true'", ALL) + "SELECT * FROM mixed;"),
            ["+I[1]", "+I[3]"],
        )

    def test_older_names_and_a_login(self):
        broker.create("old")
        broker.send("old", [{"n": 1}])
        old = f"""CREATE TABLE o (n INT) WITH ('connector.type' = 'kafka', 'connector.version' = 'universal', 'connector.topic' = 'old',
                  'connector.properties.bootstrap.servers' = '{broker.addresses["SASL_PLAINTEXT"]}',
                  'connector.startup-mode' = 'earliest-offset',
                  'format.type' = 'json', 'update-mode' = 'append', 'scan.bounded.mode' = 'latest-offset',
                  'properties.security.protocol' = 'SASL_PLAINTEXT', 'properties.sasl.mechanism' = 'PLAIN', 'properties.sasl.jaas.config' =
                  'org.apache.kafka.common.security.plain.PlainLoginModule required username="weir" password = "a=b c";');
                SELECT * FROM o;"""
        self.assertEqual(self.rows(old), ["+I[1]"])
        self.assertNotIn("hunter2", self.sql(old.replace("a=b c", "hunter2"), status=1))

    def test_what_cannot_run_is_named(self):
        for columns, options, message in [
            ("n INT", "'format' = 'json'", "set that or 'properties.group.id'"),
            ("n INT", f"'format' = 'thrift', {ALL}", "the format 'thrift' is not supported"),
            ("n INT PRIMARY KEY NOT ENFORCED", f"'format' = 'json', {ALL}", "use 'upsert-kafka'"),
            ("n INT, e INT METADATA FROM 'leader-epoch'", f"'format' = 'json', {ALL}", "no metadata 'leader-epoch'"),
            ("n INT", f"'format' = 'json', 'key.format' = 'json', 'key.fields' = 'm', {ALL}", "names no physical column: 'm'"),
            (
                "n INT",
                f"'format' = 'json', 'properties.interceptor.classes' = 'a.B', {ALL}",
                "'properties.interceptor.classes' is not supported",
            ),
            ("n INT", f"'format' = 'json', 'properties.isolation.levl' = 'x', {ALL}", "did you mean 'properties.isolation.level'?"),
            (
                "n INT",
                "'format' = 'json', 'scan.startup.mode' = 'specific-offsets', 'scan.startup.specific-offsets' = '0:1'",
                "must be like",
            ),
        ]:
            self.refused(table("t", columns, options) + "SELECT * FROM t;", message)


class Tls(ScriptTest):
    LOGIN = (
        'org.apache.flink.kafka.shaded.org.apache.kafka.common.security.plain.PlainLoginModule required username="weir" password="a=b c";'
    )

    def script(self, topic, protocol, properties):
        properties = {"security.protocol": protocol, **properties}
        options = ", ".join(f"'properties.{name}' = '{value}'" for name, value in properties.items())
        tables = table(topic, "n INT", "'format' = 'csv'", ALL, options).replace(broker.address, broker.addresses[protocol])
        return f"SET 'table.dml-sync' = 'true'; {tables} INSERT INTO {topic} VALUES (7); SELECT * FROM {topic};"

    def keytool(self, words):
        subprocess.run(
            ["keytool", "-J-XX:TieredStopAtLevel=1", "-noprompt", *words.split()], cwd=broker.keys, capture_output=True, check=True
        )

    def test_a_login_goes_through_tls(self):
        trust = {"ssl.truststore.type": "PEM", "ssl.truststore.location": broker.keys / "certificate.pem"}
        for topic, line in [("login", self.LOGIN), ("escaped", self.LOGIN.replace('"', '\\"'))]:
            login = {"sasl.mechanism": "PLAIN", "sasl.jaas.config": line}
            self.assertEqual(self.rows(self.script(topic, "SASL_SSL", trust | login)), ["+I[7]"])
        self.assertIn("certificate verify failed", self.sql(self.script("untrusted", "SASL_SSL", login), status=1))
        self.refused(self.script("t", "SASL_SSL", {"sasl.mechanism": "GSSAPI"}), "'AWS_MSK_IAM', not 'GSSAPI'")

    def test_certificates_and_keys_come_as_java_takes_them(self):
        for kind in ("JKS", "PKCS12"):
            self.keytool(f"-importcert -file certificate.pem -keystore trust.{kind} -storetype {kind} -storepass trusted")
        self.keytool(
            "-importkeystore -srckeystore keys.p12 -srcstorepass sesame -srcalias weir "
            "-destkeystore keys.jks -deststoretype JKS -deststorepass sesame -destkeypass another"
        )
        certificate, key = ((broker.keys / name).read_text() for name in ("certificate.pem", "key.pem"))
        jks = {"ssl.truststore.location": broker.keys / "trust.JKS", "ssl.keystore.location": broker.keys / "keys.jks"}
        jks |= {"ssl.keystore.password": "sesame", "ssl.key.password": "another"}
        pkcs12 = {"ssl.truststore.location": broker.keys / "trust.PKCS12", "ssl.truststore.password": "trusted"}
        pkcs12 |= {"ssl.keystore.type": "PKCS12", "ssl.keystore.location": broker.keys / "keys.p12", "ssl.keystore.password": "sesame"}
        texts = {"ssl.truststore.type": "PEM", "ssl.truststore.certificates": certificate.replace("\n", " ")}
        texts |= {"ssl.keystore.type": "PEM", "ssl.keystore.certificate.chain": certificate, "ssl.keystore.key": key}
        for topic, properties in {"jks": jks, "pkcs12": pkcs12, "texts": texts}.items():
            self.assertEqual(self.rows(self.script(topic, "SSL", properties)), ["+I[7]"])
        (self.folder / "cut.jks").write_bytes((broker.keys / "trust.JKS").read_bytes()[:99])
        for properties, message in [
            (jks | {"ssl.keystore.password": "hunter2"}, "keys.jks: its password is wrong"),
            (jks | {"ssl.key.password": "hunter2"}, "the password of its key is wrong"),
            (jks | {"ssl.truststore.location": "cut.jks"}, "cut.jks: it is damaged"),
            (jks | {"ssl.truststore.location": broker.keys / "certificate.pem"}, "neither JKS nor PKCS12"),
            (pkcs12 | {"ssl.truststore.password": "hunter2"}, "trust.PKCS12: its password is wrong"),
        ]:
            said = self.sql(self.script("t", "SSL", properties), status=1)
            self.assertIn(message, said)
            self.assertNotIn("hunter2", said)


class Writing(ScriptTest):
    def test_a_missing_topic_is_asked_for(self):
        self.sql(table("fresh", "n INT", "'format' = 'csv'") + "INSERT INTO fresh VALUES (1);")
        self.assertEqual(broker.read("fresh"), ["1"])
        unwanted = table("unwanted", "n INT", "'format' = 'csv', 'properties.allow.auto.create.topics' = 'false'")
        self.assertIn("has no topic 'unwanted'", self.sql(unwanted + "INSERT INTO unwanted VALUES (1);", status=1))

    def test_a_message_that_is_too_large_fails_the_job_or_is_skipped(self):
        def script(topic, errors, guarantee):
            broker.create(topic)
            options = f"'format' = 'raw', 'sink.errors' = '{errors}', 'sink.delivery-guarantee' = '{guarantee}'"
            return table(topic, "line STRING", options) + f"INSERT INTO {topic} SELECT REPEAT('x', n) FROM (VALUES 1, 3000000, 2) AS t (n);"

        self.assertIn("'sink.errors' = 'skip'", self.sql(script("oversized", "fail", "at-least-once"), status=1))
        for topic, guarantee in ("skipping", "at-least-once"), ("skipping_once", "exactly-once"):
            self.assertIn("too large", self.sql(script(topic, "skip", guarantee), "--state-dir", topic))
            self.assertCountEqual(broker.read(topic), ["x", "xx"])

    def test_keys_and_headers_go_where_java_sends_them(self):
        broker.create("out", "like-java")
        self.sql(
            table(
                "`out`",
                "id STRING, n INT, headers MAP<STRING, STRING> METADATA",
                "'format' = 'json', 'key.format' = 'raw'",
                "'key.fields' = 'id', 'properties.compression.type' = 'gzip'",
                topic="out",
            )
            + "INSERT INTO `out` SELECT id, 1, MAP['via', id] FROM (VALUES ('a'), ('b'), ('c'), ('d')) AS t (id);"
        )
        broker.send("like-java", [(key, "x") for key in "abcd"], "-X", "partitioner=murmur2", partition=-1)
        self.assertCountEqual(broker.read("out", "%k %p"), broker.read("like-java", "%k %p"))
        self.assertCountEqual(broker.read("out", "%h %s"), [f'via={key} {{"id":"{key}","n":1}}' for key in "abcd"])

    def test_upserts_are_written_and_read_back_as_changes(self):
        for fields, value in [("ALL", '{"word":"a","n":1}'), ("EXCEPT_KEY", '{"n":1}')]:
            broker.create(f"counts-{fields}")
            counts = table(
                "counts",
                "word STRING PRIMARY KEY NOT ENFORCED, n BIGINT",
                "'key.format' = 'json', 'value.format' = 'json'",
                f"'value.fields-include' = '{fields}', 'scan.bounded.mode' = 'latest-offset'",
                topic=f"counts-{fields}",
                connector="upsert-kafka",
            )
            self.sql(counts + "INSERT INTO counts VALUES ('a', 1);")
            self.assertEqual(broker.read(f"counts-{fields}", "%k %s"), ['{"word":"a"} ' + value])
            broker.send(
                f"counts-{fields}",
                [('{"word":"a"}', {"word": "a", "n": 2}), ('{"word":"a"}', None), ('{"word":"a"}', {"word": "a", "n": 5})],
                "-X",
                "partitioner=murmur2",
                partition=-1,
            )
            self.assertEqual(
                [row[0] + row[2:] for row in self.rows(counts + "SELECT * FROM counts;")],
                ["+[a, 1]", "-[a, 1]", "+[a, 2]", "-[a, 2]", "+[a, 5]"],
            )

    def test_csv_has_plain_decimals_by_default(self):
        scientific = "'key.csv.write-bigdecimal-in-scientific-notation' = 'true'"
        for topic, more, keys in [("plain", [], ["100.00", "1.50"]), ("scientific", [scientific], ["1E+2", "1.5"])]:
            broker.create(topic)
            prices = table("t", "d DECIMAL(6, 2)", "'format' = 'csv', 'key.format' = 'csv', 'key.fields' = 'd'", *more, topic=topic)
            self.sql(prices + "INSERT INTO t VALUES (100.00), (1.50);")
            self.assertCountEqual(broker.read(topic, "%k %s"), [f"{keys[0]} 100.00", f"{keys[1]} 1.50"])

    def test_changes_go_through_debezium(self):
        broker.create("changes")
        changes = table("changes", "word STRING, n BIGINT", "'format' = 'debezium-json', 'sink.partitioner' = 'fixed'", ALL)
        self.sql(changes + "INSERT INTO changes SELECT word, COUNT(*) FROM (VALUES ('a'), ('a'), ('b')) AS t (word) GROUP BY word;")
        rows = self.rows(changes + "SELECT * FROM changes;")
        came, went = ([row[2:] for row in rows if row[0] == sign] for sign in "+-")
        self.assertCountEqual(came, went + ["[a, 2]", "[b, 1]"])

    def test_debezium_upserts_keep_their_rows_and_offsets(self):
        broker.create("upserts", "upserts-copy")
        messages, rows = changelog(1000)
        broker.send("upserts", messages)
        columns = "id INT PRIMARY KEY NOT ENFORCED, word STRING, pos BIGINT"
        self.sql(
            table("upserts", columns + " METADATA FROM 'offset' VIRTUAL", "'format' = 'debezium-json'", ALL)
            + table("copied", columns, "'key.format' = 'csv', 'value.format' = 'json'", topic="upserts-copy", connector="upsert-kafka")
            + "INSERT INTO copied SELECT * FROM upserts;"
        )
        newest = dict(line.split(" ", 1) for line in broker.read("upserts-copy", "%k %s"))
        self.assertEqual(
            {int(key): json.loads(value) for key, value in newest.items() if value != "NULL"},
            {key: {"id": key, "word": row["word"], "pos": number} for key, (row, number) in rows.items()},
        )

    def test_debezium_versions_keep_their_offsets(self):
        in_key = "'key.format' = 'json', 'key.fields' = 'id', 'value.fields-include' = 'EXCEPT_KEY'"
        for topic, options in {"versions": [], "versions-by-key": [in_key]}.items():
            broker.create(topic)
            check_versions(
                self,
                lambda columns, topic=topic, options=options: table(
                    "versions", columns, "'value.format' = 'debezium-json'", ALL, *options, topic=topic
                ),
                lambda messages, topic=topic: broker.send(topic, [({"id": json.loads(text)["after"]["id"]}, text) for text in messages]),
                "BIGINT METADATA FROM 'offset' VIRTUAL",
                str,
            )

    def test_messages_and_tombstones_are_written_once_through_kills(self):
        broker.create("numbers", "copied", "sums")
        for partition in range(3):
            broker.send("numbers", [{"n": n} for n in range(partition, 3000, 3)], partition=partition)
        once = "'sink.delivery-guarantee' = 'exactly-once', 'sink.transactional-id-prefix' = 'trial'"
        script = (
            "SET 'weir.source.rows-per-second' = '200';"
            + table("numbers", "n INT", "'format' = 'json'", ALL)
            + table("copied", "n INT", "'format' = 'csv'", once)
            + table(
                "sums",
                "k INT PRIMARY KEY NOT ENFORCED, total INT",
                "'key.format' = 'csv', 'value.format' = 'json'",
                once,
                "'sink.net-changes' = 'per-commit'",  # the final rows alone would include no tombstone
                connector="upsert-kafka",
            )
            + """EXECUTE STATEMENT SET BEGIN
                       INSERT INTO copied SELECT n FROM numbers;
                       INSERT INTO sums SELECT n % 7, SUM(n) FROM numbers GROUP BY n % 7 HAVING COUNT(*) <> 429;
                     END;"""
        )
        for parallelism, least, words in [(2, 300, []), (3, 1200, ["--resume"])]:
            job = self.run_on(script, parallelism, *words)
            self.wait_for(job, lambda least=least: len(broker.read("copied")) >= least, "the messages")
            self.kill(job)
        self.assertEqual(self.run_on(script, 1, "--resume").wait(SECONDS), 0)
        self.assertEqual(sorted(map(int, broker.read("copied"))), list(range(3000)))
        newest = dict(line.split(" ") for line in broker.read("sums", "%k %s"))
        self.assertEqual(
            {key: json.loads(value)["total"] if value != "NULL" else None for key, value in newest.items()},
            {str(k): None if k < 4 else sum(range(k, 3000, 7)) for k in range(7)},
        )


class Avro(ScriptTest):
    @classmethod
    def setUpClass(cls):
        cls.registry = Registry()

    def format(self, side="value"):
        return f"'{side}.format' = 'avro-confluent', '{side}.avro-confluent.url' = '{self.registry.url}'"

    def test_messages_of_another_writer_are_read_by_name(self):
        broker.create("users")
        schema = {
            "type": "record",
            "name": "User",
            "fields": [
                {"name": "age", "type": "int"},
                {"name": "name", "type": ["null", "string"]},
                {"name": "at", "type": {"type": "long", "logicalType": "timestamp-millis"}},
            ],
        }
        number = self.registry.ask("/subjects/users-value/versions", {"schema": json.dumps(schema)})["id"]
        broker.kcat("-P", "-t", "users", "-D", "|", stdin=b"\0" + number.to_bytes(4, "big") + b"\x54\x02\x06Ada\xd0\x0f")
        users = table("users", "name STRING, `at` TIMESTAMP(3), age BIGINT, added STRING", self.format(), ALL)
        self.assertEqual(self.rows(users + "SELECT * FROM users;"), ["+I[Ada, 1970-01-01T00:00:01, 42, null]"])
        self.assertEqual(self.rows(users + "SELECT age FROM users;"), ["+I[42]"])

    def test_every_type_is_written_by_flinks_schema_and_read_back(self):
        broker.create("kinds")
        kinds = table(
            "kinds",
            """id INT PRIMARY KEY NOT ENFORCED, b BOOLEAN, d DOUBLE, n DECIMAL(20, 2), y BYTES, dt DATE, tm TIME, ts TIMESTAMP(3),
                      r ROW<a STRING>, l ARRAY<BIGINT>, m MAP<STRING, INT>""",
            self.format("key"),
            self.format(),
            "'scan.bounded.mode' = 'latest-offset'",
            connector="upsert-kafka",
        )
        self.sql(
            kinds
            + """INSERT INTO kinds VALUES (1, TRUE, 0.5, -4.9, x'ff', DATE '2025-05-06', TIME '08:00:26', TIMESTAMP '2025-05-06 08:00:26.5',
                            ROW('x'), ARRAY[1, 2], MAP['k', 7]);"""
        )
        self.sql(kinds + "INSERT INTO kinds (id) VALUES (2);")
        self.assertCountEqual(
            self.rows(kinds + "SELECT * FROM kinds;"),
            [
                "+I[1, true, 0.5, -4.90, [-1], 2025-05-06, 08:00:26, 2025-05-06T08:00:26.500, +I[x], [1, 2], {k=7}]",
                "+I[2" + ", null" * 10 + "]",
            ],
        )
        self.assertEqual(
            json.loads(self.registry.ask("/subjects/kinds-key/versions/latest")["schema"]),
            {"type": "record", "name": "record", "namespace": "org.apache.flink.avro.generated", "fields": [{"name": "id", "type": "int"}]},
        )


class OnACluster(CatalogTest):
    def test_a_stop_commits_the_offsets_of_the_last_checkpoint(self):
        """The commit races with the end of the worker, so the job is stopped several times."""
        broker.create("handed")
        self.start_cluster()
        handed = table("handed", "n INT", "'format' = 'json', 'properties.group.id' = 'next', 'properties.auto.offset.reset' = 'earliest'")
        (self.folder / "job.sql").write_text(handed + "CREATE MATERIALIZED VIEW total AS SELECT COUNT(*) FROM handed;")
        self.weir("submit", "job.sql", "--parallelism", "1", "--checkpoint-interval", "1h")
        for count in range(1, 9):
            broker.send("handed", [{"n": count}])
            self.await_rows("SET 'read' = 'live'; TABLE total", [[count]])
            self.weir("stop", "1", "--wait")
            self.assertEqual(broker.committed("next", "handed")[0], count)
            self.weir("start", "1")


if __name__ == "__main__":
    unittest.main()
