-- NaN, the two zeros, empty texts, and nested values.
CREATE TABLE odd (
  k STRING, d DOUBLE, word STRING, n STRING
) WITH ('connector' = 'filesystem', 'path' = '${HERE}/odd.csv', 'format' = 'csv');

CREATE TABLE reals (k STRING, low STRING, high STRING, total STRING, n BIGINT)
WITH ('connector' = 'filesystem', 'path' = '${OUT}/reals', 'format' = 'debezium-json');
CREATE TABLE real_keys (d STRING, n BIGINT)
WITH ('connector' = 'filesystem', 'path' = '${OUT}/real_keys', 'format' = 'debezium-json');
CREATE TABLE of_changing (low STRING, high STRING, words STRING)
WITH ('connector' = 'filesystem', 'path' = '${OUT}/of_changing', 'format' = 'debezium-json');
CREATE TABLE texts (k STRING, a STRING, b STRING, c STRING, d STRING, e STRING)
WITH ('connector' = 'filesystem', 'path' = '${OUT}/texts', 'format' = 'debezium-json');
CREATE TABLE nested (k STRING, a ARRAY<STRING>, b ROW<word STRING, n STRING>, c BIGINT, d STRING)
WITH ('connector' = 'filesystem', 'path' = '${OUT}/nested', 'format' = 'debezium-json');
CREATE TABLE too_large (k STRING, total DECIMAL(38, 0))
WITH ('connector' = 'filesystem', 'path' = '${OUT}/too_large', 'format' = 'debezium-json');

EXECUTE STATEMENT SET BEGIN
INSERT INTO reals
SELECT k, CAST(MIN(d) AS STRING), CAST(MAX(d) AS STRING), CAST(SUM(d) AS STRING), COUNT(DISTINCT d) FROM odd GROUP BY k;
INSERT INTO real_keys
SELECT CAST(d AS STRING), COUNT(*) FROM odd GROUP BY d;
INSERT INTO of_changing
SELECT CAST(MIN(d) AS STRING), CAST(MAX(d) AS STRING), LISTAGG(word) FILTER (WHERE k = 'b')
FROM (SELECT k, LAST_VALUE(d) + 1 AS d, MAX(word) AS word FROM odd GROUP BY k);
INSERT INTO texts
SELECT k, LISTAGG(word), LISTAGG(DISTINCT word, '|'), MIN(word), MAX(word), FIRST_VALUE(word) FROM odd GROUP BY k;
INSERT INTO nested
SELECT k, FIRST_VALUE(ARRAY[word, n]), LAST_VALUE(ROW(word, n)), COUNT(DISTINCT n), JSON_ARRAYAGG(ARRAY[n]) FROM odd GROUP BY k;
INSERT INTO too_large
SELECT k, SUM(CAST(REPEAT('9', 38) AS DECIMAL(38, 0))) FROM odd WHERE k = 'c' GROUP BY k;
END;
