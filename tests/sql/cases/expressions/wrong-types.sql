-- What does not fit is refused at its place.
CREATE TABLE t (i INT, s STRING, b BOOLEAN, ts TIMESTAMP(3), a ARRAY<INT>, r ROW<town STRING>)
WITH ('connector' = 'filesystem', 'path' = '${HERE}/values.jsonl', 'format' = 'json');
SELECT s + 1 FROM t;
SELECT ts - ts FROM t;
SELECT CASE WHEN b THEN i ELSE s END FROM t;
SELECT CAST(ts AS BIGINT) FROM t;
SELECT i FROM t WHERE b = 'true' OR i IN (1, ts);
SELECT a[0] FROM t;
SELECT r.twon FROM t;
SELECT COALECSE(i, 1) FROM t;
SELECT NULLIF(i) FROM t;
SELECT i FROM t WHERE i;
