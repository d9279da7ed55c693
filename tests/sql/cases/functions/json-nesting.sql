-- JSON that a view has built goes into other JSON as it is.
-- modes: 1
CREATE TABLE collections (id INT, a ARRAY<INT>, b ARRAY<INT>, s ARRAY<STRING>, m MAP<STRING, INT>, n INT, x DOUBLE, t TIMESTAMP(3))
WITH ('connector' = 'filesystem', 'path' = '${HERE}/collections.jsonl', 'format' = 'json');
CREATE VIEW inner_json AS SELECT id, JSON_ARRAY(id, n) AS j, JSON_ARRAY(1) AS k, JSON_QUERY(JSON_STRING(a), '$') AS q FROM collections;

CREATE TABLE results WITH ('connector' = 'filesystem', 'path' = '${OUT}/results', 'format' = 'json') AS
SELECT id,
  JSON_OBJECT('j' VALUE j, 'q' VALUE q) AS json_object_1, JSON_ARRAY(k) AS json_array_1,
  JSON_ARRAY(CASE WHEN id > 2 THEN j END) AS json_array_2
FROM inner_json;
