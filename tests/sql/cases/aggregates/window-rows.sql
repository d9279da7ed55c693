-- Window table functions by themselves, and under a GROUP BY that lacks a bound.
CREATE TABLE sales (
  id BIGINT, shop STRING, item STRING, qty INT, price DECIMAL(8, 2), customer INT, ts TIMESTAMP(3),
  WATERMARK FOR ts AS ts - INTERVAL '1' MINUTE
) WITH ('connector' = 'filesystem', 'path' = '${IN}/sales.csv', 'format' = 'csv', 'csv.null-literal' = '');
CREATE VIEW few AS SELECT * FROM sales WHERE shop = 'quay';

CREATE TABLE tumbled (id BIGINT, s TIMESTAMP(3), e TIMESTAMP(3), t TIMESTAMP(3))
WITH ('connector' = 'filesystem', 'path' = '${OUT}/tumbled', 'format' = 'json');
CREATE TABLE hopped (id BIGINT, s TIMESTAMP(3), e TIMESTAMP(3), t TIMESTAMP(3))
WITH ('connector' = 'filesystem', 'path' = '${OUT}/hopped', 'format' = 'json');
CREATE TABLE with_gaps (id BIGINT, s TIMESTAMP(3), e TIMESTAMP(3), t TIMESTAMP(3))
WITH ('connector' = 'filesystem', 'path' = '${OUT}/with_gaps', 'format' = 'json');
CREATE TABLE cumulated (id BIGINT, s TIMESTAMP(3), e TIMESTAMP(3), t TIMESTAMP(3))
WITH ('connector' = 'filesystem', 'path' = '${OUT}/cumulated', 'format' = 'json');
CREATE TABLE by_end (e TIMESTAMP(3), n BIGINT)
WITH ('connector' = 'filesystem', 'path' = '${OUT}/by_end', 'format' = 'debezium-json');

EXECUTE STATEMENT SET BEGIN
INSERT INTO tumbled
SELECT id, window_start, window_end, window_time FROM TUMBLE(TABLE few, DESCRIPTOR(ts), INTERVAL '7' MINUTE, INTERVAL '2' MINUTE);
INSERT INTO hopped
SELECT id, window_start, window_end, window_time FROM HOP(TABLE few, DESCRIPTOR(ts), INTERVAL '4' MINUTE, INTERVAL '10' MINUTE, INTERVAL '1' MINUTE);
INSERT INTO with_gaps
SELECT id, window_start, window_end, window_time FROM HOP(TABLE few, DESCRIPTOR(ts), INTERVAL '5' MINUTE, INTERVAL '2' MINUTE);
INSERT INTO cumulated
SELECT id, window_start, window_end, window_time FROM CUMULATE(DATA => TABLE few, TIMECOL => DESCRIPTOR(ts), STEP => INTERVAL '5' MINUTE, SIZE => INTERVAL '15' MINUTE);
INSERT INTO by_end
SELECT window_end, COUNT(*) FROM TUMBLE(TABLE sales, DESCRIPTOR(ts), INTERVAL '10' MINUTE) GROUP BY window_end;
END;
