-- Functions that cut, join, search and convert the case of non-ASCII text.
-- LPAD, RPAD, OVERLAY and PRINTF may split a surrogate pair. Flink turns the half into `?` when it encodes it, and Weir at once.
-- LEFT makes Flink compare UTF-8, as Weir always does (differences.sql).
-- modes: 1
CREATE TABLE texts (id INT, s STRING, p STRING, n INT)
WITH ('connector' = 'filesystem', 'path' = '${HERE}/texts.jsonl', 'format' = 'json');

CREATE TABLE results WITH ('connector' = 'filesystem', 'path' = '${OUT}/results', 'format' = 'json') AS
SELECT id,
  s || p AS joined_1, CONCAT(s, '·', p) AS concat_1, CONCAT_WS('→', s, p) AS concat_ws_1, CHAR_LENGTH(s) AS char_length_1,
  CHARACTER_LENGTH(p) AS character_length_1,
  UPPER(s) AS upper_1, LOWER(s) AS lower_1, INITCAP(s) AS initcap_1, REVERSE(s) AS reverse_1, REPEAT(p, n) AS repeat_1,
  TRIM(s) AS trim_1, TRIM(BOTH p FROM s) AS trim_2, TRIM(LEADING p FROM s) AS trim_3, TRIM(TRAILING p FROM s) AS trim_4,
  LTRIM(s) AS ltrim_1, LTRIM(s, p) AS ltrim_2, RTRIM(s) AS rtrim_1, RTRIM(s, p) AS rtrim_2, BTRIM(s) AS btrim_1, BTRIM(s, p) AS btrim_2,
  SUBSTRING(s FROM n) AS substring_1, SUBSTRING(s FROM n FOR 2) AS substring_2, SUBSTR(s, 2, n) AS substr_1, SUBSTR(s, -3, 2) AS substr_2,
  LEFT(s, n) AS left_1, RIGHT(s, n) AS right_1,
  DECODE(ENCODE(LPAD(s, n, '·'), 'UTF-8'), 'UTF-8') AS lpad_1,
  DECODE(ENCODE(LPAD(s, 21, p), 'UTF-8'), 'UTF-8') AS lpad_2,
  DECODE(ENCODE(RPAD(s, n, '·'), 'UTF-8'), 'UTF-8') AS rpad_1,
  DECODE(ENCODE(RPAD(s, 21, p), 'UTF-8'), 'UTF-8') AS rpad_2,
  DECODE(ENCODE(OVERLAY(s PLACING p FROM 2), 'UTF-8'), 'UTF-8') AS overlay_1,
  DECODE(ENCODE(OVERLAY(s PLACING 'é' FROM 3 FOR n), 'UTF-8'), 'UTF-8') AS overlay_2,
  POSITION(p IN s) AS position_1, POSITION(p IN s FROM 3) AS position_2, LOCATE(p, s) AS locate_1, LOCATE(p, s, n) AS locate_2,
  INSTR(s, p) AS instr_1, INSTR(s, p, n) AS instr_2, INSTR(s, p, 1, 2) AS instr_3, INSTR(s, p, -1, 2) AS instr_4,
  STARTSWITH(s, p) AS startswith_1, ENDSWITH(s, p) AS endswith_1,
  REPLACE(s, p, '«»') AS replace_1, TRANSLATE(s, p, '😎é') AS translate_1, TRANSLATE(s, 'aß😀漢', p) AS translate_2,
  TRANSLATE3(s, p, 'ñ') AS translate3_1, SPLIT(s, p) AS split_1, SPLIT_INDEX(s, p, 1) AS split_index_1,
  SPLIT_INDEX(s, '', 1) AS split_index_2, SPLIT_INDEX(s, 223, 1) AS split_index_3,
  ASCII(s) AS ascii_1, CHR(n + 220) AS chr_1, ELT(n, s, p, 'ü') AS elt_1, IS_ALPHA(s) AS is_alpha_1, IS_ALPHA(p) AS is_alpha_2,
  IS_DIGIT(s) AS is_digit_1, IS_DECIMAL(s) AS is_decimal_1,
  DECODE(ENCODE(PRINTF('«%-6.3s|%8S»', s, p), 'UTF-8'), 'UTF-8') AS printf_1,
  CAST(s AS VARCHAR(3)) AS cast_1, CAST(p AS CHAR(3)) AS cast_2, CAST(s AS BYTES) AS cast_3, TRY_CAST(s AS INT) AS try_cast_1,
  TRY_CAST(s AS DOUBLE) AS try_cast_2, TRY_CAST(s AS DECIMAL(9, 2)) AS try_cast_3,
  LEFT(s, 9) < p AS less_1, LEFT(s, 9) < 'ａ' AS less_2, GREATEST(LEFT(s, 9), p) AS greatest_1, LEAST(LEFT(s, 9), p) AS least_1,
  ARRAY_SORT(ARRAY[s, p, 'ａ']) AS array_sort_1,
  ARRAY_MAX(ARRAY[p, 'ａ']) AS array_max_1, ARRAY_MIN(ARRAY[p, 'ａ']) AS array_min_1, ARRAY_JOIN(ARRAY[s, p], '·') AS array_join_1,
  DATE_FORMAT(TO_TIMESTAMP('2025年05月06日 08', 'yyyy年MM月dd日 HH'), 'd日 ''' || p || ' é''') AS date_format_1,
  TO_DATE('2025年05月0' || CAST(ABS(n) / 2 + 1 AS STRING) || '日', 'yyyy年MM月dd日') AS to_date_1
FROM texts;
