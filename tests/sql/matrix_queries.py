"""The query shapes of the matrix test, each as SQL over the table `sales` and as plain Python. To add one, add a class to QUERIES."""

from collections import Counter, defaultdict
from datetime import timedelta

from matrix_changelog import COLUMNS, REGIONS, SHOPS, START, key_of
from matrix_formats import millis_of

LONG_STRING = "VARCHAR(10000000)"


def groups_of(rows, key):
    groups = defaultdict(list)
    for row in rows:
        groups[key(row)].append(row)
    return groups.items()


def aggregate(function, rows, name):
    """As SQL's aggregates, it ignores NULLs and is NULL for no values."""
    values = [row[name] for row in rows if row[name] is not None]
    return function(values) if values else None


class Query:
    """`columns` has the names and types of the result, which is unique by `key`. `expected` computes its rows from the model's table."""

    keeps_appending = False  # whether the result is append-only if the table is
    mixes_regions = False  # whether its intermediate results depend on the order in which the splits are read
    watermark, tables = "", ""  # the clause that `sales` needs, and further tables
    sql, columns, key = "", {}, []

    def __init__(self, table_key, metadata):
        """`metadata` has the names and types of the table's metadata columns."""
        self.table_key, self.metadata = table_key, metadata
        self.define()

    @staticmethod
    def suits(combination):
        return True

    @classmethod
    def appends(cls, combination):
        return cls.keeps_appending and combination.has_all_versions

    def define(self):
        pass

    def of_table(self, *names):
        """The types of the table's key and of these columns."""
        return {name: (COLUMNS | self.metadata)[name] for name in (*self.table_key, *names)}

    def picked(self, row):
        return tuple(row[name] for name in self.columns)

    def expected(self, table):
        return map(self.picked, table.rows())


class Copy(Query):
    keeps_appending = True

    def define(self):
        self.columns, self.key = self.of_table(*self.selected()), self.table_key
        self.sql = f"SELECT {', '.join(self.columns)} FROM sales"

    def selected(self):
        return ["shop", "qty", "price", "ts", *(self.metadata.keys() & {"origin"})]


class Metadata(Copy):
    @staticmethod
    def suits(combination):
        """In a plain copy, a retraction has the metadata of its own message, so only a sink with a key can match it."""
        return not combination.encoding.has_changes or (combination.key == "primary" and combination.writer.takes == "upserts")

    def selected(self):
        return ["shop", *self.metadata]


class GroupedMetadata(Query):
    """A retraction must remove the metadata of the row that it retracts, and not that of its own message."""

    key = ["region"]

    @staticmethod
    def suits(combination):
        return bool(combination.reader.metadata or combination.encoding.metadata)

    def define(self):
        self.columns = {"region": "STRING"} | self.metadata
        self.sql = f"SELECT region, {', '.join(f'MIN({name})' for name in self.metadata)} FROM sales GROUP BY region"

    def expected(self, table):
        for region, rows in groups_of(table.rows(), lambda row: row["region"]):
            yield region, *(aggregate(min, rows, name) for name in self.metadata)


class Filter(Query):
    """An update may move a row into the result or out of it."""

    keeps_appending = True

    def define(self):
        self.columns, self.key = self.of_table("shop", "qty"), self.table_key
        self.sql = f"SELECT {', '.join(self.key)}, UPPER(shop) || region, qty * 2 FROM sales WHERE qty > 3"

    def expected(self, table):
        for row in table.rows():
            if (row["qty"] or 0) > 3:
                yield self.picked(
                    row | {"shop": None if row["shop"] is None else row["shop"].upper() + row["region"], "qty": row["qty"] * 2}
                )


class OtherKey(Query):
    """The sink's key is not the table's, and every update changes it."""

    keeps_appending = True
    sql, columns, key = "SELECT version, shop, id FROM sales", {"version": "INT", "shop": "STRING", "id": "INT"}, ["version"]


class GroupBy(Query):
    mixes_regions = True
    sql = """SELECT COALESCE(shop, '?'), COUNT(*), COUNT(DISTINCT qty), SUM(price), MIN(qty), MAX(region)
             FROM sales GROUP BY COALESCE(shop, '?')"""
    columns = {"shop": "STRING", "n": "BIGINT", "kinds": "BIGINT", "total": "DECIMAL(38, 2)", "low": "INT", "region": "STRING"}
    key = ["shop"]

    def expected(self, table):
        for shop, rows in groups_of(table.rows(), lambda row: "?" if row["shop"] is None else row["shop"]):
            kinds = len({row["qty"] for row in rows} - {None})
            yield shop, len(rows), kinds, aggregate(sum, rows, "price"), aggregate(min, rows, "qty"), aggregate(max, rows, "region")


class NestedGroupBy(Query):
    mixes_regions = True
    sql = "SELECT n, COUNT(*) FROM (SELECT COUNT(*) AS n FROM sales GROUP BY shop, region) GROUP BY n"
    columns, key = {"n": "BIGINT", "times": "BIGINT"}, ["n"]

    def expected(self, table):
        return Counter(Counter((row["shop"], row["region"]) for row in table.rows()).values()).items()


class LeftJoin(Query):
    FLOORS = {shop: floor for floor, shop in enumerate(SHOPS[1:-1])}

    def define(self):
        self.columns, self.key = self.of_table("shop") | {"storey": "INT"}, self.table_key
        shops = ", ".join(f"(CAST('{shop}' AS STRING), {floor})" for shop, floor in self.FLOORS.items())
        self.sql = f"SELECT {', '.join(self.columns)} FROM sales LEFT JOIN (VALUES {shops}) AS shops (name, storey) ON shop = name"

    def expected(self, table):
        return [self.picked(row | {"storey": self.FLOORS.get(row["shop"])}) for row in table.rows()]


class InnerJoin(Query):
    """A change of a region's total retracts all of its rows before it adds them again."""

    def define(self):
        self.columns, self.key = self.of_table("shop") | {"total": "INT"}, self.table_key
        totals = "SELECT region AS area, SUM(qty) AS total FROM sales GROUP BY region"
        self.sql = f"SELECT {', '.join(self.columns)} FROM sales JOIN ({totals}) ON region = area"

    def expected(self, table):
        for _, rows in groups_of(table.rows(), lambda row: row["region"]):
            total = aggregate(sum, rows, "qty")
            yield from (self.picked(row | {"total": total}) for row in rows)


class WideJoin(Query):
    """Near the end, all rows of each region grow at once. Together they exceed the 64 MiB that a sink buffers."""

    LENGTH, LATE_VERSION = 3_000_000, 430
    PADDING = "x" * LENGTH

    @staticmethod
    def suits(combination):
        is_chosen = combination[:3] in {("files", "debezium-json", "primary"), ("postgres-cdc", "native", "primary")}
        return is_chosen and combination.sink in {"jdbc", "mysql-jdbc", "redis-hashes"}  # Kafka rejects such messages

    def define(self):
        self.columns, self.key = self.of_table() | {"padding": LONG_STRING}, self.table_key
        late = f"SELECT region AS area, MAX(version / {self.LATE_VERSION}) AS late FROM sales GROUP BY region"
        padding = f"REPEAT(REPEAT('x', 1000), late * {self.LENGTH // 1000})"
        self.sql = f"SELECT {', '.join(self.key)}, {padding} FROM sales JOIN ({late}) ON region = area"

    def expected(self, table):
        for _, rows in groups_of(table.rows(), lambda row: row["region"]):
            padding = self.PADDING if aggregate(max, rows, "version") >= self.LATE_VERSION else ""
            yield from (self.picked(row | {"padding": padding}) for row in rows)


class SelfJoin(Query):
    keeps_appending = True
    sql = "SELECT a.version, b.version, b.shop FROM sales a JOIN sales b ON a.region = b.region AND a.qty = b.id"
    columns, key = {"a": "INT", "b": "INT", "shop": "STRING"}, ["a", "b"]

    def expected(self, table):
        rows = table.rows()
        return [(a["version"], b["version"], b["shop"]) for a in rows for b in rows if (a["region"], a["qty"]) == (b["region"], b["id"])]


class AntiJoin(Query):
    mixes_regions = True

    def define(self):
        self.columns, self.key = self.of_table("shop"), self.table_key
        larger = "SELECT 1 FROM sales b WHERE b.shop = a.shop AND b.qty > a.qty"
        self.sql = f"SELECT {', '.join(self.columns)} FROM sales a WHERE NOT EXISTS ({larger})"

    def expected(self, table):
        for shop, rows in groups_of(table.rows(), lambda row: row["shop"]):
            most = aggregate(max, rows, "qty")
            yield from (self.picked(row) for row in rows if shop is None or row["qty"] in (None, most))


class TopN(Query):
    sql = """SELECT region, n, shop, price FROM (SELECT region, shop, price,
               ROW_NUMBER() OVER (PARTITION BY region ORDER BY price DESC NULLS LAST, version) AS n FROM sales) WHERE n <= 3"""
    columns, key = {"region": "STRING", "n": "BIGINT", "shop": "STRING", "price": "DECIMAL(7, 2)"}, ["region", "n"]

    def expected(self, table):
        for _, rows in groups_of(table.rows(), lambda row: row["region"]):
            rows.sort(key=lambda row: (row["price"] is None, -(row["price"] or 0), row["version"]))
            yield from (self.picked(row | {"n": n}) for n, row in enumerate(rows[:3], 1))


class Window(Query):
    """The watermark is so far behind that no row is late. The end of the input closes the windows."""

    watermark = "WATERMARK FOR ts AS ts - INTERVAL '1' HOUR"
    sql = """SELECT window_start, region, COUNT(*), MAX(price) FROM TUMBLE(TABLE sales, DESCRIPTOR(ts), INTERVAL '1' MINUTE)
             GROUP BY window_start, window_end, region"""
    columns, key = {"ts": "TIMESTAMP(3)", "region": "STRING", "n": "BIGINT", "high": "DECIMAL(7, 2)"}, ["ts", "region"]

    @staticmethod
    def suits(combination):
        return combination.reader.bounded and combination.key != "deduplicated"

    @classmethod
    def appends(cls, combination):
        return True

    def expected(self, table):
        for key, rows in groups_of(table.rows(), lambda row: (row["ts"].replace(second=0, microsecond=0), row["region"])):
            yield *key, len(rows), aggregate(max, rows, "price")


class TemporalJoin(Query):
    """Each probe gets the version that its key had at its time. The time of a version is metadata of its message."""

    PROBES = 240
    watermark = "WATERMARK FOR ingested AS ingested - INTERVAL '1' HOUR"
    tables = f"""
        CREATE TABLE probes (n INT, seen AS TO_TIMESTAMP_LTZ({millis_of(START)} + n * 1000, 3), WATERMARK FOR seen AS seen)
        WITH ('connector' = 'datagen', 'fields.n.kind' = 'sequence', 'fields.n.start' = '1', 'fields.n.end' = '{PROBES}');"""
    sql = f"""SELECT n, version, shop FROM (SELECT *, ARRAY{REGIONS}[n % 3 + 1] AS area, n % 14 AS number FROM probes) p
              LEFT JOIN sales FOR SYSTEM_TIME AS OF p.seen AS s ON p.area = s.region AND p.number = s.id"""
    columns, key = {"n": "INT", "version": "INT", "shop": "STRING"}, ["n"]

    @staticmethod
    def suits(combination):
        has_times = combination.reader.offers_format_metadata and "ingested" in combination.encoding.metadata
        return has_times and combination.reader.bounded and combination.key == "primary"

    @classmethod
    def appends(cls, combination):
        return True

    def expected(self, table):
        for n in range(1, self.PROBES + 1):
            rows = {key_of(row): row for row in table.rows(until=START + timedelta(seconds=n))}
            yield self.picked(rows.get((REGIONS[n % 3], n % 14), {"version": None, "shop": None}) | {"n": n})


QUERIES = {
    "copy": Copy,
    "metadata": Metadata,
    "grouped-metadata": GroupedMetadata,
    "filter": Filter,
    "other-key": OtherKey,
    "group-by": GroupBy,
    "nested-group-by": NestedGroupBy,
    "left-join": LeftJoin,
    "inner-join": InnerJoin,
    "wide-join": WideJoin,
    "self-join": SelfJoin,
    "anti-join": AntiJoin,
    "top-n": TopN,
    "window": Window,
    "temporal-join": TemporalJoin,
}
