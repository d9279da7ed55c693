-- A text that goes on behind its first JSON string has all its escapes decoded, or stays as it is if one is invalid.
-- modes: 1
CREATE TABLE texts (id INT, s STRING)
WITH ('connector' = 'filesystem', 'path' = '${HERE}/unquote.jsonl', 'format' = 'json');

CREATE TABLE results WITH ('connector' = 'filesystem', 'path' = '${OUT}/results', 'format' = 'json') AS
SELECT id, JSON_UNQUOTE(s) AS unquoted FROM texts;
