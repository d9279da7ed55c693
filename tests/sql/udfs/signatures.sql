-- Flink's type inference and conversions, for Java only.
overloads: SELECT id, overloaded(qty) AS a, overloaded(id) AS b, overloaded(price) AS c, overloaded(item) AS d, overloaded(6, 7) AS e,
  overloaded() AS f, overloaded(CAST(qty AS TINYINT)) AS g, joinall('-', qty, customer, 3) AS h, joinall('') AS i, twice(qty) AS j,
  twice(item) AS k, parseas(CAST(id AS STRING), 'INT') AS l, parseas(shop, 'STRING') AS m, bytelength(loud) AS n, shout(NULL) AS o,
  padded(mark => '!', word => shop) AS p, padded(word => shop) AS q, later(ts, id) AS r, makeline(item, qty).sizes AS s,
  readline(makeline(item, qty)) AS t, makeline(shop, 1).letters AS u FROM sales;
CREATE VIEW typed AS SELECT qty > 2 AS a, CAST(-qty AS TINYINT) AS b, CAST(-300 * qty AS SMALLINT) AS c, CAST(price AS FLOAT) AS d,
  CAST(price AS DOUBLE) AS e, CAST(-price AS DECIMAL(38, 30)) AS f, ENCODE(item, 'UTF-8') AS g, CAST(ts AS DATE) AS h, CAST(ts AS TIME) AS i,
  TIMESTAMP '1969-12-31 23:59:58.123456789' AS j, CAST(ts AS TIMESTAMP_LTZ(3)) AS k, MAP[shop, price] AS l,
  ARRAY[ARRAY[qty, customer]] AS m, ARRAY[ROW(item, ts)] AS n, ts FROM sales WHERE id < 9;
all_types: SELECT same(a) AS a, same(b) AS b, same(c) AS c, same(d) AS d, same(e) AS e, same(f) AS f, same(g) AS g, same(h) AS h,
  same(i) AS i, same(j) AS j, same(k) AS k, same(l) AS l, same(m) AS m, same(n) AS n, ts + same(INTERVAL '1' HOUR) AS o,
  ts + same(INTERVAL '2' MONTH) AS p, showany(a, b, c, d, e, f, g, h, i, j, k, l, m, n, INTERVAL '1' HOUR) AS shown FROM typed;
counted: SELECT shop, rowcount() AS n, same(COLLECT(item)) AS items FROM sales GROUP BY shop;
column_names: SELECT * FROM TABLE(numbered('bread', 'tea')), LATERAL TABLE(pieces(f1, 'e')), LATERAL TABLE(upto(letters));
raw_values: SELECT a.id, countbits(a.bits) AS n, showany(a.bits, ARRAY[a.bits]) AS s, typename(b.price) AS t
  FROM (SELECT id, tobits(qty) AS bits FROM sales) a JOIN sales b ON a.id + 9 = b.id;
asynchronous: SELECT id, d FROM sales, LATERAL TABLE(divisors(id)) AS t(d) WHERE id < 25;
retried: SELECT id, flaky(id, CAST(id % 4 AS INT)) AS attempts FROM sales WHERE id < 9;
