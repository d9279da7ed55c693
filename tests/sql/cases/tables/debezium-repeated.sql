-- Debezium delivers at least once: single messages and whole runs of them come twice.
SET 'table.exec.source.cdc-events-duplicate' = 'true';
CREATE TABLE stock (item INT PRIMARY KEY NOT ENFORCED, shop STRING, pieces INT)
WITH ('connector' = 'filesystem', 'path' = '${HERE}/in/repeated.debezium.jsonl', 'format' = 'debezium-json');
CREATE TABLE totals (shop STRING, items BIGINT, pieces INT) WITH ('connector' = 'filesystem', 'path' = '${OUT}/totals', 'format' = 'debezium-json');
CREATE TABLE plenty (shop STRING, pieces INT) WITH ('connector' = 'filesystem', 'path' = '${OUT}/plenty', 'format' = 'debezium-json');

EXECUTE STATEMENT SET BEGIN
INSERT INTO totals SELECT shop, COUNT(*), SUM(pieces) FROM stock GROUP BY shop;
INSERT INTO plenty SELECT shop, pieces FROM stock WHERE pieces > 4;
END;
