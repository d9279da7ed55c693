-- Which texts each type takes.
-- modes: 1
CREATE TABLE texts (s STRING) WITH ('connector' = 'filesystem', 'path' = '${HERE}/texts.jsonl', 'format' = 'json');

CREATE TABLE results WITH ('connector' = 'filesystem', 'path' = '${OUT}/results', 'format' = 'json') AS
SELECT s, TRY_CAST(s AS TINYINT) AS tiny, TRY_CAST(s AS BIGINT) AS big, TRY_CAST(s AS DECIMAL(30, 1)) AS exact_number,
  CAST(TRY_CAST(s AS FLOAT) AS STRING) AS short_real, CAST(TRY_CAST(s AS DOUBLE) AS STRING) AS long_real, TRY_CAST(s AS BOOLEAN) AS truth,
  CAST(TRY_CAST(s AS DATE) AS STRING) AS d, CAST(TRY_CAST(s AS TIME(3)) AS STRING) AS t, CAST(TRY_CAST(s AS TIMESTAMP(9)) AS STRING) AS ts
FROM texts;
