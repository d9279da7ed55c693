-- Most functions count characters; padding and OVERLAY count units of UTF-16.
-- modes: 1
CREATE TABLE texts (id INT, s STRING, p STRING, n INT)
WITH ('connector' = 'filesystem', 'path' = '${HERE}/texts.jsonl', 'format' = 'json');

CREATE TABLE results WITH ('connector' = 'filesystem', 'path' = '${OUT}/results', 'format' = 'json') AS
SELECT id,
  s || p || '!' AS joined_1, CONCAT(s, '-', p) AS concat_1, CONCAT_WS(p, s, CAST(NULL AS STRING), 'z') AS concat_ws_1,
  CONCAT_WS('/', s, p) AS concat_ws_2, CHARACTER_LENGTH(s) AS character_length_1, UPPER(s) AS upper_1, LOWER(s) AS lower_1,
  INITCAP(s) AS initcap_1,
  TRIM(s) AS trim_1, TRIM(LEADING p FROM s) AS trim_2, TRIM(TRAILING p FROM s) AS trim_3, TRIM(BOTH 'ac' FROM s) AS trim_4,
  TRIM(LEADING FROM s) AS trim_5, LTRIM(s) AS ltrim_1, RTRIM(s) AS rtrim_1, LTRIM(s, 'ab') AS ltrim_2, RTRIM(s, p) AS rtrim_2,
  BTRIM(s, p) AS btrim_1,
  SUBSTRING(s FROM n) AS substring_1, SUBSTRING(s, n, 3) AS substring_2, SUBSTR(s, 2, n) AS substr_1, SUBSTR(s, -5, 2) AS substr_2,
  LEFT(s, n) AS left_1, RIGHT(s, n) AS right_1,
  LPAD(s, n, '*') AS lpad_1, LPAD(s, 20, p) AS lpad_2, RPAD(s, 22, p) AS rpad_1, RPAD(s, n + 2, 'xy') AS rpad_2,
  OVERLAY(s PLACING p FROM 3) AS overlay_1, OVERLAY(s PLACING '..' FROM 3 FOR n) AS overlay_2, REPEAT(p, n) AS repeat_1,
  REVERSE(s) AS reverse_1,
  CHR(n + 65) AS chr_1, CHR(n * 100 + 1) AS chr_2, ASCII(s) AS ascii_1, ELT(n, s, p, 'third') AS elt_1, IS_DIGIT(s) AS is_digit_1,
  IS_ALPHA(s) AS is_alpha_1, IS_DECIMAL(s) AS is_decimal_1, PRINTF('%-6.3s|%8S|', s, p) AS printf_1,
  POSITION(p IN s) AS position_1, POSITION(p IN s FROM 4) AS position_2, LOCATE(p, s) AS locate_1, LOCATE(p, s, n) AS locate_2,
  INSTR(s, p) AS instr_1, INSTR(s, p, n) AS instr_2, INSTR(s, p, 1, 2) AS instr_3, INSTR(s, p, -1, 2) AS instr_4,
  STARTSWITH(s, p) AS startswith_1, ENDSWITH(s, p) AS endswith_1,
  REPLACE(s, p, '<>') AS replace_1, TRANSLATE(s, p, 'é1') AS translate_1, TRANSLATE(s, 'abc', p) AS translate_2,
  SPLIT_INDEX(s, p, 1) AS split_index_1, SPLIT_INDEX(s, ';', n) AS split_index_2, SPLIT_INDEX(s, 59, 2) AS split_index_3,
  SPLIT(s, p) AS split_1,
  MD5(s) AS md5_1, SHA1(s) AS sha1_1, SHA224(p) AS sha224_1, SHA256(s) AS sha256_1, LEFT(SHA384(s), 9) AS left_2,
  LEFT(SHA512(s), 9) AS left_3, LEFT(SHA2(s, 384), 9) AS left_4, HASH_CODE(s) AS hash_code_1, CHAR_LENGTH(UUID()) AS char_length_1,
  TO_BASE64(s) AS to_base64_1, FROM_BASE64(TO_BASE64(s)) AS from_base64_1, HEX(s) AS hex_1, UNHEX(s) AS unhex_1,
  ENCODE(s, 'UTF-16') AS encode_1, ENCODE(s, 'iso-8859-1') AS encode_2, DECODE(ENCODE(s, 'UTF-16LE'), 'UTF-16LE') AS decode_1,
  DECODE(ENCODE(s, 'UTF-8'), 'US-ASCII') AS decode_2, DECODE(ENCODE(s, 'UTF-8'), 'ISO-8859-1') AS decode_3,
  URL_ENCODE(s) AS url_encode_1, URL_DECODE(s) AS url_decode_1, URL_DECODE(URL_ENCODE(s)) AS url_decode_2,
  TYPEOF(TRIM('ab ')) AS typeof_1, TYPEOF('a' || 'bc') AS typeof_2, TYPEOF(MD5(s)) AS typeof_3, TYPEOF(UPPER('ab')) AS typeof_4,
  CURRENT_DATABASE() AS current_database_1
FROM texts;
