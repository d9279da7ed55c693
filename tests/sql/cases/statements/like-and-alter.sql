-- Tables that are put together from several statements.
CREATE TABLE plain (
  id BIGINT, shop STRING, item STRING, qty INT, price DECIMAL(8, 2), customer INT, ts TIMESTAMP(3), size AS qty * 10
) WITH ('connector' = 'filesystem', 'path' = '/nowhere', 'format' = 'csv');
ALTER TABLE plain SET ('path' = '${IN}/sales.csv', 'csv.null-literal' = '', 'csv.field-delimiter' = '|');
ALTER TABLE plain RESET ('csv.field-delimiter');
ALTER TABLE plain ADD (total AS qty * price);
CREATE TABLE larger (size AS qty * 100, WATERMARK FOR ts AS ts - INTERVAL '1' MINUTE) LIKE plain (OVERWRITING GENERATED);
CREATE TABLE stored WITH ('connector' = 'filesystem', 'path' = '${OUT}/stored', 'format' = 'json') LIKE larger (EXCLUDING ALL);
ALTER TABLE stored DROP (customer, ts);
ALTER TABLE stored MODIFY qty BIGINT;
ALTER TABLE stored RENAME TO kept;
INSERT INTO kept SELECT id, shop, item, size, total FROM larger WHERE id < 9;

CREATE TABLE selected (remark STRING, size BIGINT) WITH ('connector' = 'filesystem', 'path' = '${OUT}/selected', 'format' = 'json')
AS SELECT id, size, total, ARRAY[shop, item] AS names, qty + 1 FROM plain WHERE id < 5;
CREATE TABLE reordered (size, id) WITH ('connector' = 'filesystem', 'path' = '${OUT}/reordered', 'format' = 'csv')
AS SELECT id, size FROM plain WHERE id < 5;
