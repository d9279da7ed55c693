-- The names of folders for odd texts, and for the types that Flink names by their stored form.
CREATE TABLE by_text (id INT, k STRING) PARTITIONED BY (k) WITH ('connector' = 'filesystem', 'path' = '${OUT}/text', 'format' = 'json');
CREATE TABLE by_type (id INT, t TIME(3), z TIMESTAMP_LTZ(3), fine TIMESTAMP(9), m DECIMAL(20, 10), x DOUBLE) PARTITIONED BY (t, z, fine, m, x)
WITH ('connector' = 'filesystem', 'path' = '${OUT}/type', 'format' = 'json');
SET 'table.local-time-zone' = 'Asia/Tokyo';

EXECUTE STATEMENT SET BEGIN
INSERT INTO by_text SELECT id, CAST(k AS STRING) FROM (VALUES
  (1, CAST('a/b' AS STRING)), (2, '100%'), (3, '%2F'), (4, ''), (5, CAST(NULL AS STRING)), (6, ' a'), (7, '..'), (8, '_x'), (9, 'a=b'),
  (10, 'Zoë'), (11, 'a\b*?[x]{y}'), (12, 'null')) AS v (id, k);
INSERT INTO by_type VALUES
  (1, TIME '08:00:26.5', CAST(TIMESTAMP '2025-05-06 08:00:26.5' AS TIMESTAMP_LTZ(3)), TIMESTAMP '2025-05-06 08:00:26.000001', 0.00000001, 1e10),
  (2, TIME '00:00:00', CAST(TIMESTAMP '2025-05-06 08:00:00' AS TIMESTAMP_LTZ(3)), TIMESTAMP '2025-05-06 08:00:00', 0, -1.5e0);
END;
