-- The left side of a temporal join may change.
CREATE TABLE l (item STRING, cost INT, grade INT, since TIMESTAMP(3), WATERMARK FOR since AS since - INTERVAL '1' HOUR)
WITH ('connector' = 'filesystem', 'path' = '${HERE}/in/versions.jsonl', 'format' = 'debezium-json');
CREATE TABLE keyed (item STRING, cost INT, grade INT, since TIMESTAMP(3), PRIMARY KEY (item) NOT ENFORCED,
  WATERMARK FOR since AS since - INTERVAL '1' HOUR)
WITH ('connector' = 'filesystem', 'path' = '${HERE}/in/versions.csv', 'format' = 'csv', 'csv.null-literal' = '');

CREATE TABLE found (q STRING, a BIGINT, b BIGINT)
WITH ('connector' = 'filesystem', 'path' = '${OUT}/found', 'format' = 'debezium-json');
INSERT INTO found
SELECT 'left', l.cost, c.cost FROM l LEFT JOIN keyed FOR SYSTEM_TIME AS OF l.since c ON l.item = c.item;
