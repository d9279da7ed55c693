// How literals, names and operators may be written.
CREATE TABLE `odd ``name` (`a b` STRING, größe STRING, price$ STRING)
WITH ('connector' = 'filesystem', 'path' = '${OUT}/odd', 'format' = 'json');
CREATE VIEW single AS SELECT * FROM (VALUES (1, 2, 'abc', TRUE, CAST(NULL AS BOOLEAN))) AS t (a, b, s, yes, neither);
BEGIN STATEMENT SET;
INSERT INTO `odd ``name` SELECT 'it''s', 'one '
  'text', U&'\00e4\0041 \\' FROM single;
INSERT INTO `odd ``name` SELECT e'a\tb\u00e4\x41\101', U&'#00e4' UESCAPE '#', CAST(x'616263' AS STRING) FROM single;
INSERT INTO `odd ``name` SELECT CAST(- a - -b * + 3 % 4 AS STRING), CAST(.5 + 1. + 1e1 AS STRING), CAST(a/*no*/+b--c
  AS STRING) FROM single;
INSERT INTO `odd ``name` SELECT CAST(NOT a = b AND yes OR neither AS STRING), CAST(a = b IS NOT TRUE AS STRING),
  CAST(yes = (a NOT BETWEEN SYMMETRIC b AND 0) AS STRING) FROM single;
INSERT INTO `odd ``name` SELECT CASE a WHEN 3, 1 THEN 'listed' ELSE 'not' END, CAST(neither IS UNKNOWN AS STRING),
  CAST(neither IS NOT DISTINCT FROM UNKNOWN AS STRING) FROM single;
INSERT INTO `odd ``name` SELECT TRIM(LEADING 'a' FROM s) || TRIM(BOTH FROM ' x '), SUBSTRING(s FROM b FOR 1) || OVERLAY(s PLACING 'X' FROM b),
  CAST(POSITION('c' IN s) AS STRING) FROM single;
INSERT INTO `odd ``name` SELECT CAST(TIMESTAMP '2025-05-06 08:00:00' + INTERVAL -'1 02' DAY(3) TO HOUR AS STRING),
  CAST(DATE '2025-05-06' + INTERVAL '2' DAYS AS STRING), CAST(TIMESTAMPADD(SQL_TSI_WEEK, a, DATE '2025-05-06') AS STRING) FROM single;
INSERT INTO `odd ``name` SELECT CAST(b > ALL (0, 1) AND NOT a = ANY (2, 3) AS STRING), CAST({d '2025-05-06'} AS STRING),
  CAST({fn ABS(DECIMAL '-1.50')} AS STRING) FROM single;
INSERT INTO `odd ``name` SELECT CAST(FLOOR(TIMESTAMP '2025-05-06 00:30:00' - INTERVAL '1' HOUR TO DAY) AS STRING), 'a', 'b' FROM single;
INSERT INTO `odd ``name` ((SELECT 'in', 'two', 'parentheses' FROM (TABLE single)) UNION ALL (VALUES ROW('a', 'row', 'too')));
END;
