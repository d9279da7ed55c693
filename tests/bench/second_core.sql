-- A source that never waits, and a lighter second task. At parallelism 1 the job should use a second core if one is idle:
--   time weir sql second_core.sql --ROWS 100000000 --parallelism 1
CREATE TABLE numbers (n BIGINT) WITH (
  'connector' = 'datagen', 'rows-per-second' = '2000000000',
  'fields.n.kind' = 'sequence', 'fields.n.start' = '1', 'fields.n.end' = '${ROWS}'
);
CREATE TABLE sums (k BIGINT, total DOUBLE) WITH ('connector' = 'blackhole');
INSERT INTO sums SELECT MOD(n, 1000), SUM(SIN(n) + LN(n)) FROM numbers GROUP BY MOD(n, 1000);
