-- What cannot be computed as Flink would is refused before a row is read.
CREATE TABLE texts (id INT, s STRING, p STRING, n INT)
WITH ('connector' = 'filesystem', 'path' = '${HERE}/texts.jsonl', 'format' = 'json');
SELECT ROUND(s) FROM texts;
SELECT DATE_FORMAT(NOW(), 'yyyy-MM-ddTHH');
SELECT DATE_FORMAT(NOW(), 'HH:mm XXX');
SELECT TO_TIMESTAMP(s, 'YYYY-ww') FROM texts;
SELECT REGEXP(s, '(?<=a+)b') FROM texts;
SELECT s LIKE 'a!b' ESCAPE '!' FROM texts;
SELECT JSON_VALUE(s, '$.prices.sum()') FROM texts;
SELECT PRINTF('%tY', n) FROM texts;
SELECT ENCODE(s, 'GBK') FROM texts;
SELECT SHA2(s, 100) FROM texts;
