"""The tables of TPC-H as changelogs in Debezium's JSON, with the rows that remain at their end.

A fifth of the rows are inserted with the values of another row and corrected later, and a twentieth are deleted. Nations and regions are
only inserted. The choices are hashes of the row numbers, so they are repeatable.
"""

from dataclasses import replace

from wheels import made_once, wheel

KEYS = {"lineitem": ["l_orderkey", "l_linenumber"], "partsupp": ["ps_partkey", "ps_suppkey"]}


def key_of(suite, table):
    return KEYS.get(table, [suite.tables[table][0][0]])


def write_table(database, suite, table, folder):
    names = [name for name, _ in suite.tables[table]]
    fate = "19" if table in ("nation", "region") else "hash(n) % 20"
    mistaken = ", ".join(f"{name}: {name if name in key_of(suite, table) else f'lag({name}, 9, {name}) OVER w'}" for name in names)
    database.execute(f"""
        CREATE OR REPLACE TABLE versions AS
        SELECT n, {fate} AS fate, n + 1 + hash(n, 1) % (count(*) OVER () - n) AS later, {{{mistaken}}} AS mistaken,
               struct_pack({", ".join(names)}) AS correct
        FROM (SELECT *, file_row_number AS n FROM '{suite.folder}/{table}.parquet') WINDOW w AS (ORDER BY n);
        COPY (SELECT correct.* FROM versions WHERE fate <> 4) TO '{folder}/{table}.parquet';
        COPY (SELECT before, after, op FROM (
                SELECT n, n AS place, NULL AS before, if(fate < 4, mistaken, correct) AS after, 'c' AS op FROM versions
                UNION ALL SELECT n, later, mistaken, correct, 'u' FROM versions WHERE fate < 4
                UNION ALL SELECT n, later, correct, NULL, 'd' FROM versions WHERE fate = 4)
              ORDER BY place, n) TO '{folder}/{table}.json'""")


def of(suite):
    """Returns the suite of the remaining rows. Its folder also has the changelogs."""

    def generate(folder):
        folder.mkdir()
        with wheel("duckdb").connect() as database:
            database.execute("SET enable_progress_bar = false")
            for table in suite.tables:
                write_table(database, suite, table, folder)

    return replace(suite, folder=made_once(f"{suite.folder.name}-changes", generate))
