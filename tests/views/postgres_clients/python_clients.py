"""usage: python_clients.py CLIENT URL

Lists and queries the views `orders` and `by_shop` with one client library, and prints what an application would see."""

import asyncio
import io
import sys
from datetime import UTC, date, datetime, time, timedelta
from decimal import Decimal
from pathlib import Path
from uuid import UUID

ALL = "SELECT * FROM orders ORDER BY id"
CONDITIONS = [
    ("id = %s", 2),
    ("qty + %s > 5", 1),
    ("shop = %s", "Cork"),
    ("shop LIKE %s", "C%"),
    ("shop = ANY(%s)", ["Cork", 'a "b", \\c']),
    ("qty <> ALL(%s)", [4, 9]),
    ("%s = ANY(tags)", "b c"),
    ("price < %s", Decimal("12.555")),
    ("part >= %s", 0.5),
    ("paid = %s", True),
    ("d = %s", date(2026, 3, 2)),
    ("t < %s", time(3)),
    ("ts > %s", datetime(2026, 3, 1, 20, 0, 0, 249999)),
    ("sent <= %s", datetime(2026, 3, 1, 20, tzinfo=UTC)),
    ("ts + %s > '2026-03-03'", timedelta(days=1, hours=5)),
    ("id IN (SELECT id FROM orders ORDER BY id LIMIT %s)", 2),
    ("shop IS NOT DISTINCT FROM %s", None),
]
VALUES = [
    ("int2", -7),
    ("int8", -(2**63)),
    ("numeric", Decimal("-12345678901234567890.00012")),
    ("float4", 0.5),
    ("text", "it's $1 größe"),
    ("bytea", b"\0\xff'"),
    ("interval", timedelta(days=-3, microseconds=17)),
    ("uuid", UUID(int=2**100 + 5)),
    ("int4[]", [1, None, 3]),
    ("text[]", ["", "NULL", None, '{"\\}']),
    ("date[]", [date(1, 1, 2)]),
    ("float8[]", []),
]
ERRORS = ["SELECT * FROM nothing", "SELECT nothing FROM orders", "SELECT nothing(1)", "SELECT (", "SELECT 1 / (qty - 4) FROM orders"]


def where(condition):
    return f"SELECT id FROM orders WHERE {condition} ORDER BY id"


def with_psycopg(url):
    import psycopg

    with psycopg.connect(url) as connection:
        for mark, binary in ("%t", False), ("%b", True):
            cursor = connection.execute(ALL, binary=binary)
            print([(column.name, column.type_code, column.scale) for column in cursor.description], cursor.fetchall())
            for condition, value in CONDITIONS:
                print(condition, connection.execute(where(condition).replace("%s", mark), [value], prepare=binary).fetchall())
            for name, value in VALUES:
                print(connection.execute(f"SELECT {mark}::{name}", [value], binary=binary).fetchall())
            with connection.cursor("Named", binary=binary) as cursor:
                cursor.execute("SELECT id, tags FROM orders WHERE id > %s ORDER BY id", [0])
                print(cursor.fetchone(), cursor.scroll(1), cursor.fetchmany(5), cursor.fetchall())
        for options in "", "(FORMAT binary)", "(FORMAT csv, HEADER, NULL 'NULL', FORCE_QUOTE (id))", "WITH DELIMITER '|' CSV HEADER":
            with connection.cursor().copy(f"COPY ({ALL}) TO STDOUT {options}") as copy:
                print(b"".join(copy))
        for query in ERRORS:
            try:
                with connection.transaction():
                    connection.execute(query)
            except psycopg.Error as error:
                print(error.sqlstate)
        print(psycopg.types.TypeInfo.fetch(connection, "integer"), psycopg.types.TypeInfo.fetch(connection, "hstore"))


def with_psycopg2(url):
    import psycopg2

    connection = psycopg2.connect(url)
    connection.set_session(isolation_level="REPEATABLE READ", readonly=True)
    cursor = connection.cursor()
    for condition, value in CONDITIONS:
        cursor.execute(where(condition), [value])
        print(condition, cursor.fetchall())
    named = connection.cursor("named", withhold=True)
    named.execute(ALL)
    connection.commit()
    print(list(named))
    cursor.copy_expert(f"COPY ({ALL}) TO STDOUT WITH CSV", sys.stdout)


async def with_asyncpg(url):
    import asyncpg

    async with asyncpg.create_pool(url, min_size=1, max_size=2) as pool:
        print(await pool.fetch(ALL))
        for name, value in VALUES:
            print(await pool.fetch(f"SELECT $1::{name}", value))
        async with pool.acquire() as connection, connection.transaction(isolation="repeatable_read", readonly=True):
            for condition, value in CONDITIONS:
                statement = await connection.prepare(where(condition).replace("%s", "$1"))
                print(condition, statement.get_parameters(), await statement.fetch(value))
            print([row async for row in connection.cursor(where("id > $1"), 1, prefetch=2)])
            output = io.BytesIO()
            print(await connection.copy_from_query(where("qty > $1"), 4, output=output, format="csv"), output.getvalue())


def with_sqlalchemy(url):
    import sqlalchemy as sa

    for driver in "psycopg", "psycopg2":
        engine = sa.create_engine(url.replace("postgresql", f"postgresql+{driver}"))
        inspector = sa.inspect(engine)
        print(inspector.default_schema_name, inspector.get_schema_names(), inspector.get_table_names(), inspector.get_sequence_names())
        print(sorted(inspector.get_materialized_view_names() + inspector.get_view_names()), inspector.has_table("nothing"))
        metadata = sa.MetaData()
        metadata.reflect(engine, views=True)
        orders = metadata.tables["orders"]
        print([(column.name, repr(column.type)) for column in orders.columns])
        with engine.connect() as connection:
            totals = sa.select(orders.c.paid, sa.func.sum(orders.c.price)).where(orders.c.qty.in_([4, 5, 7]), orders.c.shop.contains("r"))
            print(connection.execute(totals.group_by(orders.c.paid).order_by(orders.c.paid).limit(5).offset(0)).all())
            print(connection.execution_options(stream_results=True).execute(orders.select().order_by(orders.c.id)).all())


def with_pandas(url):
    import pandas as pd

    query = "SELECT date_trunc('month', ts) AS month, sum(qty), count(*) FROM orders WHERE qty > %(least)s GROUP BY 1 ORDER BY 1"
    for frame in pd.read_sql(query, url, params={"least": 1}), pd.read_sql("orders", url).sort_values("id"):
        print(frame.dtypes, frame.to_csv(index=False))


def with_polars(url):
    import adbc_driver_postgresql.dbapi as adbc
    import polars as pl

    for engine in "adbc", "connectorx":
        frame = pl.read_database_uri(ALL, url, engine=engine)
        print(frame.schema, frame.rows())
    print(pl.read_database_uri("SELECT id, qty FROM orders", url, partition_on="id", partition_num=3).sort("id").rows())
    with adbc.connect(url) as connection, connection.cursor() as cursor:
        print(connection.adbc_get_table_schema("orders"))
        print(connection.adbc_get_objects(catalog_filter="weir", table_name_filter="by_shop").read_all().to_pylist())
        cursor.execute(where("qty > $1 AND shop = $2 AND sent < $3"), [1, "Cork", datetime(2026, 4, 1, tzinfo=UTC)])
        print(cursor.fetchall())


def with_duckdb(url):
    import duckdb
    import duckdb_extension_postgres_scanner as extension

    connection = duckdb.connect(config={"autoinstall_known_extensions": False})
    connection.load_extension(str(next(Path(extension.__file__).parent.rglob("*.duckdb_extension"))))
    connection.execute(f"ATTACH '{url}' AS remote (TYPE postgres, READ_ONLY); USE remote")
    for query, *values in [
        ["SHOW TABLES"],
        ["DESCRIBE orders"],
        ["SELECT * REPLACE (epoch(sent) AS sent) FROM orders ORDER BY id"],
        ["SELECT count(*) FROM orders"],
        ["SELECT id, by_shop.qty FROM orders JOIN by_shop USING (shop) WHERE shop >= ? AND d < ? ORDER BY id", "Cork", date(2026, 4, 1)],
        ["FROM postgres_query('remote', 'SELECT paid, sum(qty) FROM orders GROUP BY 1 ORDER BY 1')"],
    ]:
        print(connection.execute(query, values).fetchall())


if __name__ == "__main__":
    if coroutine := globals()[f"with_{sys.argv[1]}"](sys.argv[2]):
        asyncio.run(coroutine)
