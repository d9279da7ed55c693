-- Hashes, encodings, URLs and JSON of non-ASCII text.
-- modes: 1
CREATE TABLE texts (id INT, s STRING, p STRING, n INT)
WITH ('connector' = 'filesystem', 'path' = '${HERE}/texts.jsonl', 'format' = 'json');

CREATE TABLE results WITH ('connector' = 'filesystem', 'path' = '${OUT}/results', 'format' = 'json') AS
SELECT id,
  MD5(s) AS md5_1, LEFT(SHA1(s), 8) AS sha1_1, LEFT(SHA224(s), 8) AS sha224_1, LEFT(SHA256(s), 8) AS sha256_1,
  LEFT(SHA384(s), 8) AS sha384_1, LEFT(SHA512(s), 8) AS sha512_1, LEFT(SHA2(s, 256), 8) AS sha2_1, HASH_CODE(s) AS hash_code_1,
  TO_BASE64(s) AS to_base64_1, FROM_BASE64(TO_BASE64(s)) AS from_base64_1, HEX(p) AS hex_1, UNHEX(s) AS unhex_1,
  INET_ATON(s) AS inet_aton_1,
  ENCODE(p, 'UTF-8') AS encode_1, ENCODE(p, 'UTF-16') AS encode_2, ENCODE(s, 'ISO-8859-1') AS encode_3, ENCODE(s, 'US-ASCII') AS encode_4,
  DECODE(ENCODE(s, 'UTF-16LE'), 'UTF-16LE') AS decode_1, DECODE(ENCODE(p, 'UTF-8'), 'ISO-8859-1') AS decode_2,
  DECODE(ENCODE(p, 'UTF-8'), 'US-ASCII') AS decode_3, DECODE(ENCODE(s, 'ISO-8859-1'), 'UTF-8') AS decode_4,
  DECODE(ENCODE(p, 'UTF-8'), 'UTF-16BE') AS decode_5,
  URL_ENCODE(s) AS url_encode_1, URL_DECODE(s) AS url_decode_1, URL_DECODE(URL_ENCODE(s)) AS url_decode_2,
  URL_DECODE(LEFT(URL_ENCODE(p), 6)) AS url_decode_3,
  PARSE_URL('http://bücher.example/' || s, 'HOST') AS parse_url_1, PARSE_URL('http://a.example/' || s, 'PATH') AS parse_url_2,
  PARSE_URL('http://a.example/?é=' || s || '&b=1', 'QUERY', 'é') AS parse_url_3,
  s IS JSON AS is_json_1, ('"' || s || '"') IS JSON SCALAR AS is_json_2, (p || '1') IS JSON AS is_json_3, JSON_QUOTE(s) AS json_quote_1,
  JSON_UNQUOTE('"' || s || '"') AS json_unquote_1, JSON_UNQUOTE('"\u00e9\ud83d\ude00' || p || '"') AS json_unquote_2,
  JSON_STRING(s) AS json_string_1,
  JSON_OBJECT('é' VALUE s, 'ａ' VALUE p, '😀' VALUE JSON('["ü"]')) AS json_object_1, JSON_ARRAY(s, p) AS json_array_1,
  JSON_VALUE('{"größe": "' || s || '"}', '$.größe') AS json_value_1, JSON_QUERY('{"漢": ["' || s || '"]}', '$[''漢'']') AS json_query_1,
  JSON_EXISTS('{"' || p || '": 1}', '$.😀') AS json_exists_1
FROM texts;
