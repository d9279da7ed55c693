-- Partition columns are in the names of folders, and not in the files. Two INSERTs share a table.
CREATE TABLE parted (
  shop STRING, id INT, `day` DATE, price DECIMAL(5, 2), name STRING METADATA FROM 'file.name', `file.size` INT METADATA
) PARTITIONED BY (`day`, shop) WITH ('connector' = 'filesystem', 'path' = 'file://${HERE}/in/parted', 'format' = 'csv');
CREATE TABLE as_read (shop STRING, id INT, `day` DATE, price DECIMAL(5, 2), name STRING, size INT)
WITH ('connector' = 'filesystem', 'path' = '${OUT}/as_read', 'format' = 'json');
CREATE TABLE by_kinds (id INT, shop STRING, price DECIMAL(5, 2), cheap BOOLEAN, noon TIMESTAMP(3))
PARTITIONED BY (shop, price, cheap, noon)
WITH ('connector' = 'filesystem', 'path' = '${OUT}/by_kinds', 'format' = 'json', 'partition.default-name' = 'none');

EXECUTE STATEMENT SET BEGIN
INSERT INTO as_read SELECT * FROM parted;
INSERT INTO by_kinds SELECT id, shop, price, price < 2, CAST(`day` AS TIMESTAMP(3)) + INTERVAL '12' HOUR FROM parted WHERE `day` = DATE '2025-05-06';
INSERT INTO by_kinds SELECT id, '', price, CAST(NULL AS BOOLEAN), TIMESTAMP '2025-05-06 08:00:26.5' FROM parted WHERE id = 4;
END;
