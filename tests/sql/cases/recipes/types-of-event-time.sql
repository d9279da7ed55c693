-- The types of event time: queries see milliseconds in a TIMESTAMP(0), and MATCH_ROWTIME() without an argument has no zone.
SET 'table.local-time-zone' = 'Europe/Berlin';
CREATE TABLE payments (sale BIGINT, ts TIMESTAMP(0), WATERMARK FOR ts AS ts - INTERVAL '10' MINUTE)
WITH ('connector' = 'filesystem', 'path' = '${IN}/payments.jsonl', 'format' = 'json');
CREATE TABLE rounded (
  sale BIGINT, ts TIMESTAMP(3), whole AS CAST(ts AS TIMESTAMP(0)), WATERMARK FOR whole AS whole - INTERVAL '10' MINUTE
) WITH ('connector' = 'filesystem', 'path' = '${IN}/payments.jsonl', 'format' = 'json');
CREATE TABLE deliveries (crates INT, at_ms BIGINT, t AS TO_TIMESTAMP_LTZ(at_ms, 3), WATERMARK FOR t AS t - INTERVAL '1' HOUR)
WITH ('connector' = 'filesystem', 'path' = '${IN}/deliveries.jsonl', 'format' = 'json');
CREATE VIEW heavy AS SELECT * FROM deliveries MATCH_RECOGNIZE (
  ORDER BY t MEASURES MATCH_ROWTIME() AS plain, A.crates AS crates PATTERN (A) DEFINE A AS crates > 10);
CREATE VIEW heavy_with_zone AS SELECT * FROM deliveries MATCH_RECOGNIZE (
  ORDER BY t MEASURES MATCH_ROWTIME(t) AS zoned, A.crates AS crates PATTERN (A) DEFINE A AS crates > 10);

CREATE TABLE times (what STRING, shown STRING, n BIGINT) WITH ('connector' = 'filesystem', 'path' = '${OUT}/times', 'format' = 'json');
EXECUTE STATEMENT SET BEGIN
INSERT INTO times SELECT 'stored', CAST(ts AS STRING), sale FROM payments WHERE sale = 2;
INSERT INTO times SELECT 'computed', CAST(whole AS STRING), sale FROM rounded WHERE sale = 2;
INSERT INTO times SELECT 'last', CAST(MAX(ts) AS STRING), COUNT(*)
FROM TABLE(TUMBLE(TABLE payments, DESCRIPTOR(ts), INTERVAL '20' MINUTE)) GROUP BY window_start, window_end;
INSERT INTO times SELECT 'plain', CAST(plain AS STRING), crates FROM heavy;
INSERT INTO times SELECT 'zoned', CAST(zoned AS STRING), crates FROM heavy_with_zone;
INSERT INTO times SELECT 'plain day', CAST(window_start AS STRING), SUM(crates)
FROM TABLE(TUMBLE(TABLE heavy, DESCRIPTOR(plain), INTERVAL '1' DAY)) GROUP BY window_start, window_end;
END;
