-- The queries of the simulation of SQL. A line `--- NAME [MODEL]` begins one: see query.hpp and model.hpp.
-- The tables `clicks` and `views` have the columns id, k, v, ms and the event time ts. An id is unique, and so is a time within a key of
-- a table. A query must not depend on the order in which the rows of different files arrive. A time to live must be one day.

--- tumble hop 2000 2000
SELECT k, window_end, COUNT(*), SUM(v) FROM TUMBLE(TABLE clicks, DESCRIPTOR(ts), INTERVAL '2' SECOND) GROUP BY k, window_start, window_end;

--- hop hop 1000 3000
SELECT k, window_end, COUNT(*), SUM(v) FROM HOP(TABLE clicks, DESCRIPTOR(ts), INTERVAL '1' SECOND, INTERVAL '3' SECOND)
GROUP BY k, window_start, window_end;

--- cumulate cumulate 1000 4000
SELECT k, window_end, COUNT(*), SUM(v) FROM CUMULATE(TABLE clicks, DESCRIPTOR(ts), INTERVAL '1' SECOND, INTERVAL '4' SECOND)
GROUP BY k, window_start, window_end;

--- tumble_without_key
SELECT window_end, COUNT(*), MAX(v) FROM TUMBLE(TABLE clicks, DESCRIPTOR(ts), INTERVAL '1' SECOND) GROUP BY window_start, window_end;

--- hop_distinct
SELECT k, window_end, COUNT(DISTINCT v), MIN(id) FROM HOP(TABLE clicks, DESCRIPTOR(ts), INTERVAL '2' SECOND, INTERVAL '6' SECOND)
GROUP BY k, window_start, window_end;

--- tumble_filtered
SELECT k, TUMBLE_END(ts, INTERVAL '2' SECOND), COUNT(*) FROM clicks WHERE v < 5 GROUP BY k, TUMBLE(ts, INTERVAL '2' SECOND);

--- session
SELECT k, window_start, window_end, COUNT(*) FROM SESSION(TABLE clicks PARTITION BY k, DESCRIPTOR(ts), INTERVAL '1' SECOND)
GROUP BY k, window_start, window_end;

--- union_under_window hop 2000 2000
CREATE VIEW events AS SELECT * FROM clicks UNION ALL SELECT * FROM views;
SELECT k, window_end, COUNT(*), SUM(v) FROM TUMBLE(TABLE events, DESCRIPTOR(ts), INTERVAL '2' SECOND) GROUP BY k, window_start, window_end;

--- self_union_under_window hop 1000 2000
CREATE VIEW events AS SELECT * FROM clicks WHERE v < 5 UNION ALL SELECT * FROM clicks WHERE v >= 5;
SELECT k, window_end, COUNT(*), SUM(v) FROM HOP(TABLE events, DESCRIPTOR(ts), INTERVAL '1' SECOND, INTERVAL '2' SECOND)
GROUP BY k, window_start, window_end;

--- window_on_window
CREATE VIEW seconds AS SELECT k, window_time AS ts, COUNT(*) AS n FROM TUMBLE(TABLE clicks, DESCRIPTOR(ts), INTERVAL '1' SECOND)
GROUP BY k, window_start, window_end, window_time;
SELECT MOD(k, 2), window_end, SUM(n), MAX(n) FROM HOP(TABLE seconds, DESCRIPTOR(ts), INTERVAL '2' SECOND, INTERVAL '4' SECOND)
GROUP BY MOD(k, 2), window_start, window_end;

--- window_top_n
SELECT k, window_end, id, n FROM (
  SELECT *, ROW_NUMBER() OVER (PARTITION BY k, window_start, window_end ORDER BY v DESC, id) AS n
  FROM TUMBLE(TABLE clicks, DESCRIPTOR(ts), INTERVAL '3' SECOND)) WHERE n <= 2;

--- top_n_of_windows
SELECT k, window_end, total FROM (
  SELECT *, ROW_NUMBER() OVER (PARTITION BY window_start, window_end ORDER BY total DESC, k) AS n
  FROM (SELECT k, window_start, window_end, SUM(v) AS total FROM TUMBLE(TABLE clicks, DESCRIPTOR(ts), INTERVAL '2' SECOND)
        GROUP BY k, window_start, window_end)) WHERE n <= 2;

--- over_unbounded
SELECT id, COUNT(*) OVER w, SUM(v) OVER w, LAG(id) OVER w FROM clicks WINDOW w AS (PARTITION BY k ORDER BY ts);

--- over_range
SELECT id, SUM(v) OVER (PARTITION BY k ORDER BY ts RANGE BETWEEN INTERVAL '2' SECOND PRECEDING AND CURRENT ROW) FROM clicks;

--- over_rows
SELECT id, SUM(v) OVER (PARTITION BY k ORDER BY ts ROWS BETWEEN 2 PRECEDING AND CURRENT ROW) FROM clicks;

--- window_on_over
CREATE VIEW running AS SELECT v, ts, COUNT(*) OVER (PARTITION BY k ORDER BY ts) AS n FROM clicks;
SELECT v, window_end, SUM(n) FROM TUMBLE(TABLE running, DESCRIPTOR(ts), INTERVAL '2' SECOND) GROUP BY v, window_start, window_end;

--- order_by_time
SELECT id, ts FROM clicks ORDER BY ts, id;

--- first_row
SELECT k, v, id FROM clicks QUALIFY ROW_NUMBER() OVER (PARTITION BY k, v ORDER BY ts) = 1;

--- last_row
SELECT k, v, id FROM clicks QUALIFY ROW_NUMBER() OVER (PARTITION BY k, v ORDER BY ts DESC) = 1;

--- last_row_with_ttl
SET 'table.exec.state.ttl' = '1 d';
SELECT k, id FROM clicks QUALIFY ROW_NUMBER() OVER (PARTITION BY k ORDER BY ts DESC) = 1;

--- top_n
SELECT k, id, n FROM (SELECT *, ROW_NUMBER() OVER (PARTITION BY k ORDER BY v DESC, id) AS n FROM clicks) WHERE n <= 3;

--- pattern
SELECT * FROM clicks MATCH_RECOGNIZE (
  PARTITION BY k ORDER BY ts MEASURES A.id AS first_id, COUNT(B.id) AS lows, C.id AS last_id AFTER MATCH SKIP PAST LAST ROW
  PATTERN (A B+ C) WITHIN INTERVAL '6' SECOND DEFINE A AS A.v >= 4, B AS B.v < 4, C AS C.v >= 4);

--- window_join window_join 2000
SELECT a.id, b.id FROM (SELECT * FROM TUMBLE(TABLE clicks, DESCRIPTOR(ts), INTERVAL '2' SECOND)) a
JOIN (SELECT * FROM TUMBLE(TABLE views, DESCRIPTOR(ts), INTERVAL '2' SECOND)) b
ON a.k = b.k AND a.window_start = b.window_start AND a.window_end = b.window_end;

--- window_self_join window_join 1000
SELECT a.id, b.id FROM (SELECT * FROM TUMBLE(TABLE clicks, DESCRIPTOR(ts), INTERVAL '1' SECOND)) a
JOIN (SELECT * FROM TUMBLE(TABLE clicks, DESCRIPTOR(ts), INTERVAL '1' SECOND)) b
ON a.k = b.k AND a.window_start = b.window_start AND a.window_end = b.window_end;

--- full_window_join
SELECT a.id, b.id FROM (SELECT * FROM TUMBLE(TABLE clicks, DESCRIPTOR(ts), INTERVAL '1' SECOND)) a
FULL JOIN (SELECT * FROM TUMBLE(TABLE views, DESCRIPTOR(ts), INTERVAL '1' SECOND)) b
ON a.k = b.k AND a.window_start = b.window_start AND a.window_end = b.window_end;

--- interval_join interval_join -1000 2000
SELECT a.id, b.id FROM clicks a JOIN views b ON a.k = b.k AND b.ts BETWEEN a.ts - INTERVAL '1' SECOND AND a.ts + INTERVAL '2' SECOND;

--- interval_self_join interval_join 0 1000
SELECT a.id, b.id FROM clicks a JOIN clicks b ON a.k = b.k AND b.ts BETWEEN a.ts AND a.ts + INTERVAL '1' SECOND;

--- full_interval_join
SELECT a.id, b.id FROM clicks a FULL JOIN views b ON a.k = b.k AND b.ts BETWEEN a.ts AND a.ts + INTERVAL '1' SECOND;

--- window_on_interval_join
CREATE VIEW pairs AS SELECT b.v, a.ts FROM clicks a JOIN views b ON a.k = b.k AND b.ts BETWEEN a.ts AND a.ts + INTERVAL '2' SECOND;
SELECT v, window_end, COUNT(*) FROM TUMBLE(TABLE pairs, DESCRIPTOR(ts), INTERVAL '2' SECOND) GROUP BY v, window_start, window_end;

--- temporal_join_of_view
-- A deduplication drops a version that arrives after a newer one, so its input must be in order of time, as that from windows is.
CREATE VIEW seconds AS SELECT k, MAX(id) AS id, window_time AS ts FROM TUMBLE(TABLE views, DESCRIPTOR(ts), INTERVAL '1' SECOND)
GROUP BY k, window_start, window_end, window_time;
CREATE VIEW versions AS SELECT k, id, ts FROM (SELECT *, ROW_NUMBER() OVER (PARTITION BY k ORDER BY ts DESC) AS n FROM seconds) WHERE n = 1;
SELECT a.id, b.id FROM clicks a LEFT JOIN versions FOR SYSTEM_TIME AS OF a.ts AS b ON a.k = b.k;

--- temporal_join_of_table
ALTER TABLE views ADD PRIMARY KEY (k) NOT ENFORCED;
SELECT a.id, b.id FROM clicks a LEFT JOIN views FOR SYSTEM_TIME AS OF a.ts AS b ON a.k = b.k;

--- group_by groups
SELECT k, COUNT(*), SUM(v) FROM clicks GROUP BY k;

--- group_by_with_ttl expiring_groups
SET 'table.exec.state.ttl' = '1 d';
SELECT k, COUNT(*), SUM(v) FROM clicks GROUP BY k;

--- group_by_of_changes
SELECT n, COUNT(*), MAX(k) FROM (SELECT k, v, COUNT(*) AS n FROM clicks GROUP BY k, v) GROUP BY n;

--- regular_join join
SELECT a.id, b.id FROM clicks a JOIN views b ON a.k = b.k AND a.v = b.v;

--- regular_join_with_ttl expiring_join
SET 'table.exec.state.ttl' = '1 d';
SELECT a.id, b.id FROM clicks a JOIN views b ON a.k = b.k AND a.v = b.v;

--- full_join_with_ttl
SET 'table.exec.state.ttl' = '1 d';
SELECT a.id, b.id FROM clicks a FULL JOIN views b ON a.k = b.k AND a.v = b.v;

--- joined_groups
SELECT k, n, total, newest FROM (SELECT k, COUNT(*) AS n FROM clicks GROUP BY k)
FULL JOIN (SELECT k, SUM(v) AS total FROM views GROUP BY k) USING (k) LEFT JOIN (SELECT k, MAX(id) AS newest FROM views GROUP BY k) USING (k);

--- groups_of_join
SELECT a.k, COUNT(*), SUM(b.v) FROM clicks a JOIN views b ON a.k = b.k GROUP BY a.k;

--- groups_of_filtered_join
SELECT a.k, COUNT(*), SUM(b.v * a.v) FROM clicks a LEFT JOIN views b ON a.k = b.k WHERE COALESCE(b.v, 0) <> a.v GROUP BY a.k;

--- join_of_changes_without_key
SELECT x, c.id FROM (SELECT a.id + n AS x FROM clicks a JOIN (SELECT k, COUNT(*) AS n FROM views GROUP BY k) b ON a.k = b.k)
JOIN clicks c ON x + 1 = c.id;

--- star_on_one_key
SELECT k, n, total, newest FROM (SELECT k, COUNT(*) AS n FROM clicks GROUP BY k)
JOIN (SELECT k, SUM(v) AS total FROM views GROUP BY k) USING (k) LEFT JOIN (SELECT k, MAX(id) AS newest FROM views GROUP BY k) USING (k);

--- snowflake
SELECT /*+ BROADCAST(b, c) */ f.id, a.n, b.newest, c.ms FROM (SELECT MOD(id, 17) AS id, MAX(k) AS k, MIN(v) AS v FROM clicks GROUP BY MOD(id, 17)) f
LEFT JOIN (SELECT k, COUNT(*) AS n FROM views GROUP BY k) a ON f.k = a.k
LEFT JOIN (SELECT v, MAX(id) AS newest FROM views GROUP BY v HAVING MOD(COUNT(*), 3) > 0) b ON f.v = b.v LEFT JOIN views c ON c.id = b.newest;

--- shared_index
CREATE VIEW totals AS SELECT k, COUNT(*) AS n, MAX(v) AS most FROM views GROUP BY k;
SELECT id, n FROM clicks LEFT JOIN totals USING (k) UNION ALL SELECT id, most FROM totals JOIN clicks ON v = totals.k
UNION ALL SELECT v, n FROM (SELECT v, MAX(k) AS k FROM clicks GROUP BY v) LEFT JOIN totals USING (k);

--- above_average
SET 'table.exec.mini-batch.enabled' = 'true';
SET 'table.exec.mini-batch.allow-latency' = '20 ms';
SELECT id FROM clicks c WHERE v > (SELECT AVG(v) FROM views w WHERE w.k = c.k);

--- keyed_groups groups
CREATE TABLE growing (id BIGINT PRIMARY KEY NOT ENFORCED, n BIGINT, total INT) WITH ('connector' = 'keyed');
INSERT INTO growing SELECT k, COUNT(*), SUM(v) FROM clicks GROUP BY k;

--- keyed_join
CREATE TABLE growing (id BIGINT PRIMARY KEY NOT ENFORCED, n BIGINT) WITH ('connector' = 'keyed');
INSERT INTO growing SELECT id, n FROM clicks JOIN (SELECT k AS own, COUNT(*) AS n FROM clicks GROUP BY k) ON k = own;

--- keyed_join_at_once
CREATE TABLE growing (id BIGINT PRIMARY KEY NOT ENFORCED, n BIGINT) WITH ('connector' = 'keyed-at-once');
INSERT INTO growing SELECT id, n FROM clicks JOIN (SELECT k AS own, COUNT(*) AS n FROM clicks GROUP BY k) ON k = own;

--- keyed_anti_join
CREATE TABLE unmatched (id BIGINT PRIMARY KEY NOT ENFORCED, v INT) WITH ('connector' = 'keyed');
INSERT INTO unmatched SELECT id, v FROM clicks c WHERE NOT EXISTS (SELECT 1 FROM views w WHERE w.k = c.k AND w.v = c.v);

--- keyed_nested_groups
CREATE TABLE sizes (id BIGINT PRIMARY KEY NOT ENFORCED, n BIGINT) WITH ('connector' = 'keyed');
INSERT INTO sizes SELECT n, COUNT(*) FROM (SELECT COUNT(*) AS n FROM clicks GROUP BY k, v) GROUP BY n;
