-- Windows by the local clock in the nights in which it skips an hour and repeats one.
SET 'table.local-time-zone' = 'Europe/Berlin';
CREATE TABLE ticks (
  id INT, at_ms BIGINT, ts AS TO_TIMESTAMP_LTZ(at_ms, 3), WATERMARK FOR ts AS ts
) WITH ('connector' = 'filesystem', 'path' = '${HERE}/clock-change.csv', 'format' = 'csv');

CREATE TABLE tumbled (s TIMESTAMP(3), e TIMESTAMP(3), t TIMESTAMP_LTZ(3), n BIGINT, ids INT)
WITH ('connector' = 'filesystem', 'path' = '${OUT}/tumbled', 'format' = 'json');
CREATE TABLE hopped (s TIMESTAMP(3), e TIMESTAMP(3), t TIMESTAMP_LTZ(3), n BIGINT, ids INT)
WITH ('connector' = 'filesystem', 'path' = '${OUT}/hopped', 'format' = 'json');
CREATE TABLE cumulated (s TIMESTAMP(3), e TIMESTAMP(3), t TIMESTAMP_LTZ(3), n BIGINT, ids INT)
WITH ('connector' = 'filesystem', 'path' = '${OUT}/cumulated', 'format' = 'json');
CREATE TABLE sessions (s TIMESTAMP(3), e TIMESTAMP(3), t TIMESTAMP_LTZ(3), n BIGINT, ids INT)
WITH ('connector' = 'filesystem', 'path' = '${OUT}/sessions', 'format' = 'json');
CREATE TABLE as_rows (id INT, s TIMESTAMP(3), e TIMESTAMP(3), t TIMESTAMP_LTZ(3))
WITH ('connector' = 'filesystem', 'path' = '${OUT}/as_rows', 'format' = 'json');
CREATE TABLE older_form (s TIMESTAMP(3), e TIMESTAMP(3), n BIGINT)
WITH ('connector' = 'filesystem', 'path' = '${OUT}/older_form', 'format' = 'json');

EXECUTE STATEMENT SET BEGIN
INSERT INTO tumbled
SELECT window_start, window_end, window_time, COUNT(*), SUM(id)
FROM TUMBLE(TABLE ticks, DESCRIPTOR(ts), INTERVAL '1' HOUR) GROUP BY window_start, window_end, window_time;
INSERT INTO hopped
SELECT window_start, window_end, window_time, COUNT(*), SUM(id)
FROM HOP(TABLE ticks, DESCRIPTOR(ts), INTERVAL '1' HOUR, INTERVAL '3' HOUR) GROUP BY window_start, window_end, window_time;
INSERT INTO cumulated
SELECT window_start, window_end, window_time, COUNT(*), SUM(id)
FROM CUMULATE(TABLE ticks, DESCRIPTOR(ts), INTERVAL '1' HOUR, INTERVAL '4' HOUR) GROUP BY window_start, window_end, window_time;
INSERT INTO sessions
SELECT window_start, window_end, window_time, COUNT(*), SUM(id)
FROM SESSION(TABLE ticks, DESCRIPTOR(ts), INTERVAL '30' MINUTE) GROUP BY window_start, window_end, window_time;
INSERT INTO as_rows
SELECT id, window_start, window_end, window_time FROM TUMBLE(TABLE ticks, DESCRIPTOR(ts), INTERVAL '30' MINUTE);
INSERT INTO older_form
SELECT TUMBLE_START(ts, INTERVAL '2' HOUR), TUMBLE_END(ts, INTERVAL '2' HOUR), COUNT(*) FROM ticks GROUP BY TUMBLE(ts, INTERVAL '2' HOUR);
END;
