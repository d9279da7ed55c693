-- Rounding and the like keep the kind of type; halves go away from zero, by the digits that a double prints as.
-- modes: 1
CREATE TABLE numbers (id INT, t TINYINT, i INT, l BIGINT, d DECIMAL(7, 2), w DECIMAL(30, 10), f FLOAT, x DOUBLE, n INT)
WITH ('connector' = 'filesystem', 'path' = '${HERE}/numbers.jsonl', 'format' = 'json');

CREATE TABLE results WITH ('connector' = 'filesystem', 'path' = '${OUT}/results', 'format' = 'json') AS
SELECT id,
  ABS(t) AS abs_1, ABS(i) AS abs_2, ABS(l) AS abs_3, ABS(d) AS abs_4, ABS(w) AS abs_5, ABS(f) AS abs_6, ABS(x) AS abs_7,
  SIGN(i) AS sign_1, SIGN(l) AS sign_2, SIGN(d) AS sign_3, SIGN(x) AS sign_4,
  FLOOR(i) AS floor_1, FLOOR(d) AS floor_2, FLOOR(w) AS floor_3, FLOOR(f) AS floor_4, FLOOR(x) AS floor_5, CEIL(d) AS ceil_1,
  CEIL(w) AS ceil_2, CEILING(x) AS ceiling_1,
  ROUND(t, -1) AS round_1, ROUND(i, -2) AS round_2, ROUND(l, n) AS round_3, ROUND(d) AS round_4, ROUND(d, 1) AS round_5,
  ROUND(d, -2) AS round_6, ROUND(d, 4) AS round_7, ROUND(w, 9) AS round_8, ROUND(w, -19) AS round_9, ROUND(f, 2) AS round_10,
  ROUND(x) AS round_11, ROUND(x, 2) AS round_12, ROUND(x, n) AS round_13,
  TRUNCATE(i, -1) AS truncate_1, TRUNCATE(l, n) AS truncate_2, TRUNCATE(d) AS truncate_3, TRUNCATE(d, 1) AS truncate_4,
  TRUNCATE(w, 3) AS truncate_5, TRUNCATE(x) AS truncate_6, TRUNCATE(x, 2) AS truncate_7, TRUNCATE(f, 1) AS truncate_8,
  MOD(l, 7) AS mod_1, MOD(i, -3) AS mod_2, MOD(d, 4) AS mod_3, GREATEST(i, n, 3) AS greatest_1, LEAST(l, i) AS least_1,
  GREATEST(x, 1.5E0) AS greatest_2, LEAST(d, CAST(1 AS DECIMAL(7, 2))) AS least_2, GREATEST(CAST(i AS STRING), '13') AS greatest_3,
  CAST(POWER(n, 2) AS STRING) AS power_1, CAST(SQRT(d) AS STRING) AS sqrt_1, CAST(POWER(x, -1) AS STRING) AS power_2,
  ROUND(EXP(n), 9) AS round_14, ROUND(LN(ABS(x) + 1), 9) AS round_15, ROUND(LOG10(ABS(d) + 1), 9) AS round_16,
  ROUND(LOG2(ABS(n) + 8), 9) AS round_17, ROUND(LOG(3, ABS(n) + 1), 9) AS round_18, ROUND(LOG(ABS(n) + 1), 9) AS round_19,
  CAST(LN(n - n) AS STRING) AS ln_1,
  ROUND(SIN(n), 9) AS round_20, ROUND(COS(n), 9) AS round_21, ROUND(TAN(n), 9) AS round_22, ROUND(COT(n + 9), 9) AS round_23,
  ROUND(ASIN(n / 5E0), 9) AS round_24, ROUND(ACOS(n / 5E0), 9) AS round_25, ROUND(ATAN(x), 9) AS round_26,
  ROUND(ATAN2(x, n), 9) AS round_27, ROUND(SINH(n), 9) AS round_28, ROUND(COSH(n), 9) AS round_29, ROUND(TANH(n), 9) AS round_30,
  DEGREES(x) AS degrees_1, RADIANS(x) AS radians_1, PI() * n AS pi_1, PI + n AS pi_2, E() * n AS joined_1,
  RAND(id) AS rand_1, RAND_INTEGER(id, 10) AS rand_integer_1, RAND_INTEGER(id, 16) AS rand_integer_2, RAND(42) AS rand_2,
  RAND() < 1 AS rand_3, RAND_INTEGER(1) AS rand_integer_3, BIN(i) AS bin_1, HEX(l) AS hex_1, HASH_CODE(l) AS hash_code_1,
  PRINTF('%5d|%-5d|%05d|%+d|%,d|%(d|%x|%X|%o', n, n, n, n, l, i, i, t, n) AS printf_1,
  PRINTF('%f|%.2f|%,.1f|%010.3f|%.0f|%e|%.1E', x, x, x, f, x, x, x) AS printf_2, PRINTF('%2$s %1$s %b %%', d, x) AS printf_3,
  PRINTF('%d', x) AS printf_4, PRINTF('%d %d', i) AS printf_5,
  TYPEOF(ROUND(d, 1)) AS typeof_1, TYPEOF(FLOOR(d)) AS typeof_2, TYPEOF(TRUNCATE(w, -1)) AS typeof_3, TYPEOF(GREATEST(i, d)) AS typeof_4,
  TYPEOF(MOD(l, id)) AS typeof_5
FROM numbers;
