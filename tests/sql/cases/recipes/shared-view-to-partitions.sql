-- One view feeds partitioned sinks whose folders need escapes, and sinks with odd names and nested columns.
CREATE TABLE sales (
  id BIGINT, shop STRING, item STRING, qty INT, price DECIMAL(8, 2), customer INT, ts TIMESTAMP(3),
  WATERMARK FOR ts AS ts - INTERVAL '1' MINUTE
) WITH ('connector' = 'filesystem', 'path' = '${IN}/sales.csv', 'format' = 'csv', 'csv.null-literal' = '');
CREATE TABLE baskets (id INT, buyer ROW<town STRING, card ROW<level INT>>, lines ARRAY<ROW<item STRING, qty INT>>, tags ARRAY<STRING>, extras MAP<STRING, INT>)
WITH ('connector' = 'filesystem', 'path' = '${IN}/baskets.jsonl', 'format' = 'json');
CREATE TEMPORARY VIEW `sales of the day` AS
SELECT id AS `no.`, shop || '/' || CASE WHEN qty > 5 THEN 'a=b c:%' ELSE 'é#?' END AS `größe`, NULLIF(item, 'rye') AS `select`,
       qty * price AS `a``b`, FLOOR(ts TO HOUR) AS `hour`, qty > 4 AS big, CAST(ts AS DATE) AS `day`, price
FROM sales WHERE id <= 12;

CREATE TABLE by_text (`no.` BIGINT, `größe` STRING, `select` STRING, `a``b` DECIMAL(10, 1)) PARTITIONED BY (`größe`, `select`)
WITH ('connector' = 'filesystem', 'path' = '${OUT}/by_text', 'format' = 'json');
CREATE TABLE by_values (`hour` TIMESTAMP(3), id BIGINT, big BOOLEAN, `day` DATE, price DECIMAL(6, 3))
PARTITIONED BY (`day`, `hour`, big, price)
WITH ('connector' = 'filesystem', 'path' = '${OUT}/by_values', 'format' = 'csv');
CREATE TABLE by_window (n BIGINT, total DOUBLE, `minute` STRING, kind STRING) PARTITIONED BY (kind, `minute`)
WITH ('connector' = 'filesystem', 'path' = '${OUT}/by_window', 'format' = 'csv', 'csv.field-delimiter' = ';');
CREATE TABLE flat (id BIGINT, tags ARRAY<STRING>, card ROW<lvl BIGINT>, town STRING) PARTITIONED BY (town)
WITH ('connector' = 'filesystem', 'path' = '${OUT}/flat', 'format' = 'csv', 'csv.null-literal' = 'n/a', 'partition.default-name' = 'none');
CREATE TABLE renamed (id DOUBLE, who ROW<city STRING, pass ROW<lvl DECIMAL(12, 1)>>, things ARRAY<ROW<what STRING, n BIGINT>>, more MAP<STRING, DOUBLE>)
WITH ('connector' = 'filesystem', 'path' = '${OUT}/renamed', 'format' = 'json');

EXECUTE STATEMENT SET BEGIN
INSERT INTO by_text SELECT `no.`, `größe`, `select`, `a``b` FROM `sales of the day`;
INSERT INTO by_values SELECT `hour`, `no.`, big, `day`, price FROM `sales of the day`;
INSERT INTO by_window PARTITION (kind = 'all')
SELECT COUNT(*), SUM(price), DATE_FORMAT(window_start, 'HH:mm') FROM TABLE(TUMBLE(TABLE sales, DESCRIPTOR(ts), INTERVAL '15' MINUTE))
GROUP BY window_start, window_end;
INSERT INTO flat SELECT id, tags, buyer.card, buyer.town FROM baskets;
INSERT INTO renamed SELECT * FROM (SELECT id, buyer, lines, extras FROM baskets);
END;
