-- The differences from Flink on non-ASCII text that the manual lists. Each comment has Flink's result.
CREATE TABLE texts (id INT, s STRING, p STRING, n INT)
WITH ('connector' = 'filesystem', 'path' = '${HERE}/texts.jsonl', 'format' = 'json');

-- Half of a surrogate pair, which the format json writes as an escape.
SELECT LPAD(s, n, '·') FROM texts WHERE id = 11;
-- TRUE, by the order of UTF-16, while both texts are Java strings.
SELECT s < 'ａ' FROM texts WHERE id = 11;
-- FALSE; 3 matches of each pattern.
SELECT p SIMILAR TO '_', REGEXP_COUNT(s, '.'), REGEXP_COUNT(s, '(?m)^.') FROM texts WHERE id = 16;
-- FALSE without the flag u.
SELECT REGEXP(s, '(?i)ärger') FROM texts WHERE id = 1;
