-- Maxwell's "old" has only the fields that changed, also those that were NULL. With a primary key, an update may still change the key.
CREATE TABLE items (id INT, name STRING, price DECIMAL(6, 2), box ROW<kilos INT, tags ARRAY<STRING>>, added TIMESTAMP(3))
WITH ('connector' = 'filesystem', 'path' = '${HERE}/in/maxwell.jsonl', 'format' = 'maxwell-json');
CREATE TABLE keyed_items (id INT PRIMARY KEY NOT ENFORCED, name STRING)
WITH ('connector' = 'filesystem', 'path' = '${HERE}/in/maxwell.jsonl', 'format' = 'maxwell-json');

CREATE TABLE copied WITH ('connector' = 'filesystem', 'path' = '${OUT}/copied', 'format' = 'maxwell-json') LIKE items (EXCLUDING OPTIONS);
CREATE TABLE names (id INT, name STRING, kilos INT, tags MAP<STRING, INT>) WITH (
  'connector' = 'filesystem', 'path' = '${OUT}/names', 'format' = 'maxwell-json',
  'maxwell-json.map-null-key.mode' = 'LITERAL', 'maxwell-json.map-null-key.literal' = 'none');
CREATE TABLE counts (name STRING, items BIGINT) WITH ('connector' = 'filesystem', 'path' = '${OUT}/counts', 'format' = 'debezium-json');

EXECUTE STATEMENT SET BEGIN
INSERT INTO copied SELECT * FROM items;
INSERT INTO names SELECT id, name, box.kilos, MAP[name, id] FROM items;
INSERT INTO counts SELECT name, COUNT(*) FROM keyed_items GROUP BY name;
END;
