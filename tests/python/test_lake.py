"""Delta and Iceberg tables as sinks and sources."""

import pytest

import weir


def numbers(*values):
    return weir.from_rows([{"key": value % 2, "x": value} for value in values])


def rows_of(table):
    return sorted((row["key"], row["x"]) for row in weir.source("table", table).collect())


@pytest.mark.parametrize("make", [weir.Delta, lambda path, **columns: weir.Iceberg(path, "shop.numbers", **columns)])
def test_an_overwrite_replaces_one_partition(tmp_path, make):
    table = make(tmp_path).with_options({"partitioning": "key"})
    weir.run(numbers(1, 2, 3).sink("first", table))
    weir.run(numbers(5).sink("second", table.with_overwrite()))
    assert rows_of(make(tmp_path, key=int, x=int)) == [(0, 2), (1, 5)]


def test_an_aggregation_is_upserted(tmp_path):
    table = weir.Iceberg(tmp_path, "shop.sums", key=int, x=int).with_key("key")
    for values in [(1, 2, 3, 4), (5, 7)]:
        weir.run(numbers(*values).key_by("key").aggregate(x=weir.sum("x")).sink("sums", table), parallelism=2)
    assert rows_of(table) == [(0, 6), (1, 12)]


def test_the_tables_of_a_catalog_are_read_by_their_full_names(tmp_path):
    weir.run(weir.sql("SELECT 1 AS n").sink("numbers", weir.Iceberg(tmp_path, "shop.numbers")))
    catalog = f"CREATE CATALOG lake WITH ('type' = 'iceberg', 'catalog-type' = 'hadoop', 'warehouse' = '{tmp_path}');"
    assert weir.sql(catalog + "CREATE DATABASE own; USE own; SELECT * FROM lake.shop.numbers").collect() == [{"n": 1}]
    with pytest.raises(weir.PipelineError, match="cannot USE an external catalog"):
        weir.sql(catalog + "USE lake.shop; SELECT * FROM numbers")


def test_upserts_are_read_as_a_changelog(tmp_path):
    table = weir.Iceberg(tmp_path, "shop.numbers", key=int, x=int).with_key("key").with_options({"upsert-enabled": "true"})
    for value in (1, 3):
        weir.run(numbers(value).sink("numbers", table))
    stream = table.with_options({"streaming": "true", "scan.changelog": "true", "starting-strategy": "INCREMENTAL_FROM_EARLIEST_SNAPSHOT"})
    changes = weir.source("numbers", stream).head(3)
    assert [(row["op"], row["x"]) for row in changes] == [("INSERT", 1), ("UPDATE_BEFORE", 1), ("UPDATE_AFTER", 3)]
