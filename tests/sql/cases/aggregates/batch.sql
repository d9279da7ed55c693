-- In batch mode any timestamp cuts windows, no row is late, and an aggregate of no rows has a row.
SET 'execution.runtime-mode' = 'batch';
CREATE TABLE unruly (
  id INT, k STRING, v INT, ts TIMESTAMP(3)
) WITH ('connector' = 'filesystem', 'path' = '${HERE}/unruly.csv', 'format' = 'csv', 'csv.null-literal' = '');

CREATE TABLE of_nothing (n BIGINT, total INT)
WITH ('connector' = 'filesystem', 'path' = '${OUT}/of_nothing', 'format' = 'json');
CREATE TABLE of_all (n BIGINT, total INT)
WITH ('connector' = 'filesystem', 'path' = '${OUT}/of_all', 'format' = 'json');
CREATE TABLE tumbled (s TIMESTAMP(3), e TIMESTAMP(3), n BIGINT)
WITH ('connector' = 'filesystem', 'path' = '${OUT}/tumbled', 'format' = 'json');

EXECUTE STATEMENT SET BEGIN
INSERT INTO of_nothing
SELECT COUNT(*), SUM(v) FROM unruly WHERE id < 0;
INSERT INTO of_all
SELECT COUNT(*), SUM(v) FROM unruly;
INSERT INTO tumbled
SELECT window_start, window_end, COUNT(*) FROM TUMBLE(TABLE unruly, DESCRIPTOR(ts), INTERVAL '2' MINUTE) GROUP BY window_start, window_end;
END;
