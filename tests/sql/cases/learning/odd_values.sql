-- NULL, NaN, infinite and huge values are left out, and spoil no later answer. A table without rows gives none.
SET 'table.dml-sync' = 'true';
CREATE VIEW t AS SELECT n, CAST(x AS DOUBLE) AS x, s, CAST(y AS DOUBLE) AS y FROM (VALUES
  (1, '1', 'a', '2'), (2, '2', 'b', '-4'), (3, NULL, NULL, '1'), (4, 'NaN', 'a', 'NaN'), (5, 'Infinity', '', '-Infinity'),
  (6, '-1e300', 'b', NULL), (7, '3', 'a', '1e300'), (8, '1e-320', 'b', '-1'), (9, '2', 'a', '3')) AS v(n, x, s, y);
SELECT n, ROUND(scaled[1], 4) FROM STANDARD_SCALER(TABLE t, DESCRIPTOR(x));
SELECT n, ROUND(prediction, 4) FROM LINEAR_REGRESSION(TABLE t, DESCRIPTOR(x, s), DESCRIPTOR(y));
SELECT n, prediction, ROUND(probability, 4) FROM LOGISTIC_REGRESSION(TABLE t, DESCRIPTOR(x, s), DESCRIPTOR(y > 0));
SELECT n, prediction, ROUND(probability, 4) FROM HOEFFDING_TREE(TABLE t, DESCRIPTOR(x, y), DESCRIPTOR(s), grace_period => 1);
SELECT n, cluster, ROUND(distance, 4) FROM K_MEANS(TABLE t, DESCRIPTOR(x, y), clusters => 2);
SELECT n, ROUND(score, 4) FROM HALF_SPACE_TREES(TABLE t, DESCRIPTOR(x, y), window_size => 2);
SELECT n, drift, ROUND(window_mean, 4), window_width FROM ADWIN(TABLE t, DESCRIPTOR(x));
SELECT n, ROUND(prediction, 4), recommended FROM MATRIX_FACTORIZATION(TABLE t, DESCRIPTOR(s), DESCRIPTOR(n % 3), DESCRIPTOR(y), top_n => 2);
CREATE VIEW nothing AS SELECT * FROM t WHERE n > 9;
SELECT * FROM K_MEANS(TABLE nothing PARTITION BY s, DESCRIPTOR(x));
