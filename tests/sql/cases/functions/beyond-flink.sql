-- Nexmark's function in Java, ILIKE, and what Flink fails on.
CREATE TABLE texts (id INT, s STRING, p STRING, n INT)
WITH ('connector' = 'filesystem', 'path' = '${HERE}/texts.jsonl', 'format' = 'json');
CREATE FUNCTION count_char AS 'com.github.nexmark.flink.udf.CountChar';
SELECT id, count_char(s, 'c'), s ILIKE '%STRAßE%', TO_DATE(s, 'yyyyMMdd') IS NULL, JSON_VALUE(s, '$' RETURNING DOUBLE),
  JSON_VALUE(s, '$' RETURNING BIGINT DEFAULT id ON ERROR)
FROM texts WHERE id IN (2, 6, 8, 10, 11);
