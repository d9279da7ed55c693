-- Messages with a schema around them. Those without a row that they need, or with an unknown operation, are left out.
CREATE TABLE boxes (id INT, box ROW<kilos INT, tags ARRAY<STRING>>)
WITH ('connector' = 'filesystem', 'path' = '${HERE}/in/schema.debezium.jsonl', 'format' = 'debezium-json', 'debezium-json.schema-include' = 'true', 'debezium-json.ignore-parse-errors' = 'true');
CREATE TABLE boxes_out WITH ('connector' = 'filesystem', 'path' = '${OUT}/boxes', 'format' = 'debezium-json')
LIKE boxes (EXCLUDING OPTIONS);

EXECUTE STATEMENT SET BEGIN
INSERT INTO boxes_out SELECT * FROM boxes;
END;
