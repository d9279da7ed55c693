-- Rows, arrays and maps are built and taken apart.
-- modes: 1
SET 'table.local-time-zone' = 'Europe/Berlin';
CREATE TABLE v (
  id INT NOT NULL, ti TINYINT, si SMALLINT, i INT, j INT, bi BIGINT, m DECIMAL(10, 2), n DECIMAL(6, 3), w DECIMAL(38, 18), big DECIMAL(38, 0),
  f FLOAT, x DOUBLE, s STRING, c CHAR(3), b BOOLEAN, d DATE, tm TIME, t0 TIMESTAMP(0), t3 TIMESTAMP(3), t9 TIMESTAMP(9), l3 TIMESTAMP_LTZ(3),
  r ROW<a INT, b STRING>, a ARRAY<INT>, e ARRAY<BIGINT>, p MAP<STRING, INT>, q MAP<STRING, INT>, y BYTES
) WITH ('connector' = 'filesystem', 'path' = '${HERE}/values.jsonl', 'format' = 'json');

CREATE TABLE results WITH ('connector' = 'filesystem', 'path' = '${OUT}/results', 'format' = 'json') AS SELECT id,
  CAST((ARRAY['a', 'bbb']) AS STRING) AS `ARRAY['a', 'bbb']`,
  CAST((ARRAY[1, 2.5, NULL]) AS STRING) AS `ARRAY[1, 2.5, NULL]`,
  CAST((MAP['b', 1, 'a', 2, 'zz', 3, 'b', 4]) AS STRING) AS `MAP['b', 1, 'a', 2, 'zz', 3, 'b', 4]`,
  CAST((MAP[s, 1, 'abc', 2, 'other', i]) AS STRING) AS `MAP[s, 1, 'abc', 2, 'other', i]`,
  CAST((MAP[30, 1, 2, 2, 17, i]) AS STRING) AS `MAP[30, 1, 2, 2, 17, i]`,
  CAST((ROW(i, s)) AS STRING) AS `ROW(i, s)`,
  CAST((r) AS STRING) AS `r`,
  CAST((a[1]) AS STRING) AS `a[1]`,
  CAST((a[j]) AS STRING) AS `a[j]`,
  CAST((p['k']) AS STRING) AS `p['k']`,
  CAST((p[s]) AS STRING) AS `p[s]`,
  CAST((r.a) AS STRING) AS `r.a`,
  CAST((r['b']) AS STRING) AS `r['b']`,
  CAST((ARRAY[f, x]) AS STRING) AS `ARRAY[f, x]`,
  CAST((ARRAY[m, f]) AS STRING) AS `ARRAY[m, f]`,
  CAST((MAP[s, 1, 'abc', 2]['abc']) AS STRING) AS `MAP[s, 1, 'abc', 2]['abc']`,
  CAST((MAP[1, 'a', 2, 'b'][bi]) AS STRING) AS `MAP[1, 'a', 2, 'b'][bi]`,
  CAST((ARRAY[ROW(i, 'a'), ROW(bi, 'bb')]) AS STRING) AS `ARRAY[ROW(i, 'a'), ROW(bi, 'bb')]`,
  CAST((ARRAY[r][1].b) AS STRING) AS `ARRAY[r][1].b`,
  CAST((MAP['a', a, 'b', ARRAY[1]]['a'][2]) AS STRING) AS `MAP['a', a, 'b', ARRAY[1]]['a'][2]`,
  CAST((ARRAY[l3]) AS STRING) AS `ARRAY[l3]`,
  CAST((CAST(NULL AS ROW<a INT>).a) AS STRING) AS `CAST(NULL AS ROW<a INT>).a`
FROM v;
