-- Wide decimals are computed in 64 bits if all values of a batch fit. Each pair of queries runs with and without values that do not.
CREATE VIEW numbers AS SELECT CAST(a AS DECIMAL(38, 0)) AS a, CAST(b AS DECIMAL(19, 0)) AS b, CAST(c AS DECIMAL(18, 18)) AS c, fits
FROM (VALUES
  ('9223372036854775807', '9223372036854775807', '0.999999999999999999', TRUE),
  ('-9223372036854775808', '-9223372036854775808', '-0.999999999999999999', TRUE),
  ('-9223372036854775808', '9223372036854775807', '0.000000000000000001', TRUE),
  (NULL, '1', '0.5', TRUE),
  ('9223372036854775808', '-9223372036854775809', '0.5', FALSE),
  ('99999999999999999999999999999999999999', '2', '0.5', FALSE)) AS t (a, b, c, fits);

SELECT a + b, a - b, a * b, a * 3, 1 - a FROM numbers WHERE fits;
SELECT a + b, a - b, a * b, a * 3, 1 - a FROM numbers;

SELECT b + c, c - b, c * c, b * c, a + c FROM numbers WHERE fits;
SELECT b + c, c - b, c * c, b * c, a + c FROM numbers;
