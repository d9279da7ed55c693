-- Canal's messages hold several rows, their values are strings, and "old" has only the fields that changed, also those that were NULL.
-- The filters leave out other tables, whose rows need not fit the columns.
CREATE TABLE items (id INT, name STRING, price DECIMAL(6, 2), weight DOUBLE, sold BOOLEAN, added TIMESTAMP(3), `day` DATE)
WITH ('connector' = 'filesystem', 'path' = '${HERE}/in/canal.jsonl', 'format' = 'canal-json',
      'canal-json.database.include' = 'shop', 'canal-json.table.include' = 'items(_\d+)?');
CREATE TABLE bad_items (id INT, name STRING)
WITH ('connector' = 'filesystem', 'path' = '${HERE}/in/bad.canal.jsonl', 'format' = 'canal-json', 'canal-json.ignore-parse-errors' = 'true');

CREATE TABLE copied WITH ('connector' = 'filesystem', 'path' = '${OUT}/copied', 'format' = 'canal-json') LIKE items (EXCLUDING OPTIONS);
CREATE TABLE with_options WITH (
  'connector' = 'filesystem', 'path' = '${OUT}/options', 'format' = 'canal-json', 'canal-json.timestamp-format.standard' = 'ISO-8601',
  'canal-json.encode.decimal-as-plain-number' = 'true', 'canal-json.encode.ignore-null-fields' = 'true') LIKE items (EXCLUDING OPTIONS);
CREATE TABLE totals (items BIGINT, price DECIMAL(38, 2)) WITH ('connector' = 'filesystem', 'path' = '${OUT}/totals', 'format' = 'debezium-json');
CREATE TABLE kept WITH ('connector' = 'filesystem', 'path' = '${OUT}/kept', 'format' = 'canal-json') LIKE bad_items (EXCLUDING OPTIONS);

EXECUTE STATEMENT SET BEGIN
INSERT INTO copied SELECT * FROM items;
INSERT INTO with_options SELECT * FROM items;
INSERT INTO totals SELECT COUNT(*), SUM(price) FROM items;
INSERT INTO kept SELECT * FROM bad_items;
END;
