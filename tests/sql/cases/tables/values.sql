-- Each row has one value in all its fields. What a type cannot take is NULL.
CREATE TABLE from_json (n INT, b BOOLEAN, t TINYINT, i INT, l BIGINT, d DOUBLE, f FLOAT, m DECIMAL(7, 2), mm DECIMAL(20, 9), s STRING, dt DATE, tm TIME, t3 TIME(3),
  ts TIMESTAMP(9), z TIMESTAMP_LTZ(3), y BYTES)
WITH ('connector' = 'filesystem', 'path' = '${HERE}/in/values.jsonl', 'format' = 'json', 'json.ignore-parse-errors' = 'true');
CREATE TABLE from_json_out WITH ('connector' = 'filesystem', 'path' = '${OUT}/from_json', 'format' = 'json', 'json.encode.ignore-null-fields' = 'true')
LIKE from_json (EXCLUDING OPTIONS);

CREATE TABLE iso (n INT, ts TIMESTAMP(9), z TIMESTAMP_LTZ(3))
WITH ('connector' = 'filesystem', 'path' = '${HERE}/in/values.jsonl', 'format' = 'json', 'json.ignore-parse-errors' = 'true', 'json.timestamp-format.standard' = 'ISO-8601');
CREATE TABLE iso_out WITH ('connector' = 'filesystem', 'path' = '${OUT}/iso', 'format' = 'json', 'json.timestamp-format.standard' = 'ISO-8601', 'json.encode.ignore-null-fields' = 'true')
LIKE iso (EXCLUDING OPTIONS);

CREATE TABLE from_tree (n INT, b BOOLEAN, t TINYINT, i INT, l BIGINT, d DOUBLE, f FLOAT, m DECIMAL(7, 2), mm DECIMAL(20, 9), s STRING, dt DATE, tm TIME, t3 TIME(3),
  ts TIMESTAMP(9), z TIMESTAMP_LTZ(3), y BYTES)
WITH ('connector' = 'filesystem', 'path' = '${HERE}/in/values.debezium.jsonl', 'format' = 'debezium-json', 'debezium-json.ignore-parse-errors' = 'true');
CREATE TABLE from_tree_out WITH ('connector' = 'filesystem', 'path' = '${OUT}/from_tree', 'format' = 'debezium-json', 'debezium-json.encode.ignore-null-fields' = 'true')
LIKE from_tree (EXCLUDING OPTIONS);

CREATE TABLE from_csv (n INT, b BOOLEAN, t TINYINT, i INT, l BIGINT, d DOUBLE, f FLOAT, m DECIMAL(7, 2), mm DECIMAL(20, 9), s STRING, dt DATE, tm TIME, t3 TIME(3),
  ts TIMESTAMP(9), z TIMESTAMP_LTZ(3), y BYTES)
WITH ('connector' = 'filesystem', 'path' = '${HERE}/in/values.csv', 'format' = 'csv', 'csv.ignore-parse-errors' = 'true');
CREATE TABLE from_csv_out WITH ('connector' = 'filesystem', 'path' = '${OUT}/from_csv', 'format' = 'json', 'json.encode.ignore-null-fields' = 'true')
LIKE from_csv (EXCLUDING OPTIONS);

CREATE TABLE to_csv (n INT, b BOOLEAN, t TINYINT, i INT, l BIGINT, d DOUBLE, f FLOAT, m DECIMAL(7, 2), mm DECIMAL(20, 9), s STRING, dt DATE, tm TIME, t3 TIME(3),
  ts TIMESTAMP(9), z TIMESTAMP_LTZ(3), y BYTES)
WITH ('connector' = 'filesystem', 'path' = '${HERE}/in/values.jsonl', 'format' = 'json', 'json.ignore-parse-errors' = 'true');
CREATE TABLE to_csv_out WITH ('connector' = 'filesystem', 'path' = '${OUT}/to_csv', 'format' = 'csv')
LIKE to_csv (EXCLUDING OPTIONS);

EXECUTE STATEMENT SET BEGIN
INSERT INTO from_json_out SELECT * FROM from_json;
INSERT INTO iso_out SELECT * FROM iso;
INSERT INTO from_tree_out SELECT * FROM from_tree;
INSERT INTO from_csv_out SELECT * FROM from_csv;
INSERT INTO to_csv_out SELECT * FROM to_csv;
END;
