"""Values of every type, from a snapshot and from the log. mysql_cdc_test.py runs these tests."""

import json

from mysql_capture import CaptureTest


def quoted(*texts):
    return [f"'{text}'" for text in texts]


def labels(count):
    return ",".join(f"'l{number}'" for number in range(count))


TEXTS = quoted("", "a ", " Größe 🥐", "x" * 70)
VALUES = {
    **{
        f"{name} {sign}": [0, 1, *([2**bits - 1] if sign else [-1, -(2 ** (bits - 1)), 2 ** (bits - 1) - 1])]
        for name, bits in {"TINYINT(1)": 8, "SMALLINT": 16, "MEDIUMINT": 24, "INTEGER": 32, "BIGINT": 64}.items()
        for sign in ("", "UNSIGNED")
    },
    **{
        f"DECIMAL({digits}, {scale})": [0, "9" * (digits - scale) + "." + "9" * scale, -0.5, "-" + "1" * (digits - scale) + ".0001"]
        for digits, scale in [(1, 0), (4, 4), (10, 2), (18, 9), (19, 1), (38, 10), (65, 30)]
    },
    **{f"TIME({n})": quoted("00:00:00", "-00:00:01.123456", "838:59:59", "-838:59:59", "23:59:58.000101") for n in range(7)},
    **{f"DATETIME({n})": quoted("0000-00-00", "1000-01-01", "9999-12-31 23:59:58.123456", "2024-00-00") for n in range(7)},
    **{f"TIMESTAMP({n}) NULL": quoted("0000-00-00", "1970-01-01 00:00:01", "2038-01-19 03:14:06.012345") for n in range(7)},
    **dict.fromkeys(["CHAR(20)", "CHAR(255)", "VARCHAR(20)", "VARCHAR(300)", "TINYTEXT", "TEXT", "LONG", "LONGTEXT", "NCHAR(9)"], TEXTS),
    "DATE": quoted("0000-00-00", "0001-01-01", "2024-02-29", "9999-12-31"),
    "ENUM('a', 'it''s, \\\\ (ü)', '')": [0, 1, 2, 3],
    "ENUM('é', 'ß') CHARSET latin1": [1, 2],
    f"ENUM({labels(300)})": [1, 300],
    "SET('a', 'b', 'c')": [0, 5, 7],
    f"SET({labels(64)})": quoted("l0,l63", "l31"),
    "JSON": quoted("null", '{"b": [1, true, "ü\\\\n\\\\u001f"], "a": {}}', "[-70000, 18446744073709551615, 1.0]"),
}
# Weir spells these differently from the server.
OTHER_VALUES = [
    ("FLOAT", "16777216", "FLOAT", "1.6777216E7"),
    ("FLOAT", "0.1", "DOUBLE", "0.10000000149011612"),
    ("FLOAT(7, 2)", "-0.1", "STRING", "-0.1"),
    ("REAL", "1.7976931348623157e308", "DOUBLE", "1.7976931348623157E308"),
    ("DOUBLE", "-1e-300", "STRING", "-1e-300"),
    ("INT(6) ZEROFILL", "42", "STRING", "42"),
    ("DECIMAL(6, 2) ZEROFILL", "4.25", "DECIMAL(4, 1)", "4.3"),
    ("YEAR", "2155", "INT", "2155"),
    ("INT UNSIGNED", "4000000000", "BIGINT", "4000000000"),
    ("BIGINT UNSIGNED", "18446744073709551615", "DECIMAL(20, 0)", "18446744073709551615"),
    ("BOOL", "7", "BOOLEAN", "true"),
    ("BOOL", "-128", "TINYINT", "-128"),
    ("BIT", "1", "BOOLEAN", "true"),
    ("BIT(12)", "258", "BYTES", "[2, 1]"),
    ("BIT(64)", "5", "BIGINT", "5"),
    ("BINARY(4)", "X'0120'", "BYTES", "[1, 32, 0, 0]"),
    ("VARBINARY(4)", "X'FF00'", "BYTES", "[-1, 0]"),
    ("POINT", "POINT(1, 2.5)", "STRING", '{"coordinates":[1,2.5],"type":"Point","srid":0}'),
    ("MEDIUMBLOB", "'ab'", "STRING", "ab"),
    ("SET('a', 'b')", "3", "ARRAY<STRING>", "[a, b]"),
    ("DATE", "'0000-00-00'", "DATE", "null"),
    ("DATE", "'1969-12-31'", "DATE", "1969-12-31"),
    ("TIME(3)", "'13:14:15.5'", "TIME(3)", "13:14:15.500"),
    ("DATETIME(6)", "'1960-01-02 03:04:05.000006'", "TIMESTAMP(6)", "1960-01-02T03:04:05.000006"),
    ("TIMESTAMP NULL", "'2024-01-02 03:04:05'", "TIMESTAMP(0)", "2024-01-02T11:04:05"),
    ("TIMESTAMP NULL", "'2024-01-02 03:04:05'", "TIMESTAMP_LTZ(3)", "2024-01-02T03:04:05Z"),
]


class Values(CaptureTest):
    def check_against_select(self, values):
        """The schema of the second table comes from its CREATE TABLE in the log, and that of the first from the catalog."""
        names = [f"c{number}" for number in range(len(values))]
        definition = "(id INT PRIMARY KEY, " + ", ".join(f"{name} {kind}" for name, kind in zip(names, values, strict=True)) + ")"
        count = max(map(len, values.values())) + 1
        rows = [[row, *(each[row] if row < len(each) else "NULL" for each in values.values())] for row in range(count)]
        listed = ", ".join("(" + ", ".join(map(str, row)) + ")" for row in rows)
        self.server.run(f"SET sql_mode = ''; CREATE TABLE t {definition}; INSERT INTO t VALUES {listed}")
        texts = ", ".join(f"HEX(CONVERT({name} USING utf8mb4))" for name in names)
        wanted = [
            [None if text == "NULL" else bytes.fromhex(text).decode() for text in row.split("|")]
            for row in self.server.run(f"SELECT {texts} FROM t ORDER BY id")
        ]
        job = self.resume(self.audit_script(names).replace("'table-name' = 't'", "'table-name' = 't2?'"))
        self.wait_for(job, lambda: len(self.audited_changes()) == count, "the snapshot")
        self.server.run(f"SET sql_mode = ''; DELETE FROM t ORDER BY id; CREATE TABLE t2 {definition}; INSERT INTO t2 VALUES {listed}")
        self.wait_for(job, lambda: len(self.audited_changes()) == 3 * count, "the changes")
        for change, row in zip(map(json.loads, self.audited_changes()), wanted * 3, strict=True):
            for name, kind, text in zip(names, values, row, strict=True):
                self.assertEqual(change[name], text, f"{change['kind']} {kind}")

    def test_the_snapshot_and_the_log_agree_with_select(self):
        self.check_against_select(VALUES)

    def test_full_metadata_and_compression_change_no_value(self):
        self.set_global("binlog_row_metadata", "FULL")
        self.set_global("log_bin_compress" if self.server.is_mariadb else "binlog_transaction_compression", "ON")
        self.set_global("binlog_checksum", "NONE")
        self.check_against_select({"POINT": [], "YEAR": [2000]} | VALUES | {"ENUM('🥐', 'b')": [1]})

    def test_every_character_set_is_converted_as_by_the_server(self):
        sets = [row.split("|")[0] for row in self.server.run("SHOW CHARACTER SET") if not row.startswith("binary")]
        texts = quoted("plain \\\\~[]{}", "é€ßŁжλשعไ ", "漢字かなｶﾅ한글①丂🥐")
        self.check_against_select({f"{kind} CHARACTER SET {name}": texts for name in sets for kind in ("CHAR(14)", "TEXT")})

    def test_binary_json_is_printed_as_by_the_server(self):
        self.only_on("MySQL")
        doubles = [sign * self.chance.choice([1, self.chance.random()]) * 10.0**power for power in range(-25, 25) for sign in (1, -1)]
        typed = (
            "1.50, -0.001, DATE '2024-02-29', TIME '-10:00:00.5', TIMESTAMP '2024-02-29 01:02:03', X'00FF', BINARY REPEAT('x', 114), b'1'"
        )
        large = {"k" * 300: list(range(-40000, 80000, 9)), "s": "x" * 70000}
        documents = quoted(*map(json.dumps, [[*doubles, 0.0, -0.0, 1e15, 1234567890123456.5, 1e300], large, "text", 7, []]))
        self.check_against_select({"JSON": [*documents, f"JSON_ARRAY({typed})"]})

    def test_the_types_of_mariadb(self):
        self.only_on("MariaDB")
        self.set_global("mysql56_temporal_format", "OFF")
        self.check_against_select(
            {
                "UUID": quoted("123e4567-e89b-12d3-a456-426614174000", "00112233-4455-7677-8899-aabbccdd0000"),
                "INET4": quoted("192.0.2.0"),
                "INET6": quoted("2001:db8::", "::ffff:192.0.2.1"),
                "TEXT COMPRESSED": quoted("", "short", "long" * 200),
                "VARCHAR(255) COMPRESSED CHARSET latin1": quoted("é", "é" * 255),
                "TEXT UNIQUE": quoted("has a hidden column"),
                **{kind: VALUES[kind] for kind in ("TIME(0)", "DATETIME(0)", "TIMESTAMP(0) NULL")},
            }
        )

    def test_values_get_their_declared_types(self):
        vectors = [("VECTOR(2)", "TO_VECTOR('[1.5, 2]')", "ARRAY<FLOAT>", "[1.5, 2.0]")] if self.server.version == "9" else []
        kinds, literals, declared, printed = zip(*vectors, *OTHER_VALUES, strict=True)

        def columns(types):
            return ", ".join(f"c{number} {kind}" for number, kind in enumerate(types))

        self.server.run(f"SET sql_mode = ''; CREATE TABLE t ({columns(kinds)}); INSERT INTO t VALUES ({', '.join(literals)})")
        job = self.watch(columns(declared), ", 'server-time-zone' = 'Asia/Shanghai'")
        self.expect(job, "", f"+I[{', '.join(printed)}]")
        self.expect(job, "DELETE FROM t", f"-D[{', '.join(printed)}]")

    def test_a_value_that_does_not_fit_fails_the_job(self):
        self.server.run("CREATE TABLE t (n INT UNSIGNED); INSERT INTO t VALUES (4000000000)")
        self.expect_failure(self.watch("n INT"), "column 'n' of table 'shop.t' has the value '4000000000', which does not fit INT")

    def test_an_event_may_exceed_a_packet(self):
        self.server.run("CREATE TABLE t (id INT PRIMARY KEY, s LONGTEXT); INSERT INTO t VALUES (1, CONCAT(REPEAT('x', 17000000), 'y'))")
        job = self.follow(self.table("s STRING") + "SELECT CHAR_LENGTH(s), RIGHT(s, 2) FROM t;")
        self.expect(job, "", "+I[17000001, xy]")
        self.expect(job, "DELETE FROM t", "-D[17000001, xy]")
