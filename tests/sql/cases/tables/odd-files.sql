-- Line ends of every kind, files that were joined, a zlib stream, and messages of Debezium that hold no change.
CREATE TABLE line_ends (id INT, s STRING) WITH ('connector' = 'filesystem', 'path' = '${HERE}/in/line-ends.csv', 'format' = 'csv');
CREATE TABLE deflated (id INT, s STRING) WITH ('connector' = 'filesystem', 'path' = '${HERE}/in/rows.csv.deflate', 'format' = 'csv');
CREATE TABLE joined (id INT, s STRING)
WITH ('connector' = 'filesystem', 'path' = '${HERE}/in/joined.jsonl', 'format' = 'json', 'json.ignore-parse-errors' = 'true');
CREATE TABLE messages (id INT, s STRING) WITH (
  'connector' = 'filesystem', 'path' = '${HERE}/in/bad.debezium.jsonl', 'format' = 'debezium-json', 'debezium-json.ignore-parse-errors' = 'true');
CREATE TABLE result_rows (file STRING, id INT, s STRING) WITH (
  'connector' = 'filesystem', 'path' = '${OUT}/rows', 'format' = 'debezium-json', 'sink.rolling-policy.rollover-interval' = 'PT1H30M');

INSERT INTO result_rows
SELECT CAST('line ends' AS STRING), * FROM line_ends UNION ALL SELECT 'deflated', * FROM deflated
UNION ALL SELECT 'joined', * FROM joined UNION ALL SELECT 'messages', * FROM messages;
