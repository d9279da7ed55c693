-- Strict and lax paths, and what becomes of emptiness and errors.
-- modes: 1
CREATE TABLE documents (id INT, j STRING)
WITH ('connector' = 'filesystem', 'path' = '${HERE}/documents.jsonl', 'format' = 'json');

CREATE TABLE results WITH ('connector' = 'filesystem', 'path' = '${OUT}/results', 'format' = 'json') AS
SELECT id,
  j IS JSON AS is_1, j IS JSON SCALAR AS is_2, j IS JSON ARRAY AS is_3, j IS NOT JSON OBJECT AS is_4,
  JSON_EXISTS(j, '$.a') AS json_exists_1, JSON_EXISTS(j, '$.a' TRUE ON ERROR) AS json_exists_2,
  JSON_EXISTS(j, 'lax $.a' UNKNOWN ON ERROR) AS json_exists_3, JSON_EXISTS(j, '$.l[?(@.v > 9)]') AS json_exists_4,
  JSON_VALUE(j, '$.a') AS json_value_1, JSON_VALUE(j, '$') AS json_value_2,
  JSON_VALUE(j, '$.a' DEFAULT 'empty' ON EMPTY DEFAULT 'error' ON ERROR) AS json_value_3,
  JSON_VALUE(j, 'lax $.a' DEFAULT 'empty' ON EMPTY DEFAULT 'error' ON ERROR) AS json_value_4, JSON_VALUE(j, '$.b.c[1]') AS json_value_5,
  JSON_VALUE(j, '$.b.c[-1].a') AS json_value_6, JSON_VALUE(j, '$[2].a') AS json_value_7, JSON_VALUE(j, '$.[''a b'']') AS json_value_8,
  JSON_VALUE(j, '$.b.c.length()') AS json_value_9, JSON_VALUE(j, '$.t' RETURNING BOOLEAN) AS json_value_10,
  JSON_VALUE(j, '$.n' RETURNING INT DEFAULT 0 ON ERROR) AS json_value_11, JSON_VALUE(j, '$.r' RETURNING DOUBLE) AS json_value_12,
  JSON_QUERY(j, '$') AS json_query_1, JSON_QUERY(j, '$.a' WITH CONDITIONAL ARRAY WRAPPER) AS json_query_2,
  JSON_QUERY(j, '$.b.c' WITH UNCONDITIONAL ARRAY WRAPPER) AS json_query_3,
  JSON_QUERY(j, 'lax $.a' EMPTY OBJECT ON EMPTY EMPTY ARRAY ON ERROR) AS json_query_4,
  JSON_QUERY(j, 'strict $.a' EMPTY OBJECT ON EMPTY EMPTY ARRAY ON ERROR) AS json_query_5, JSON_QUERY(j, '$..a') AS json_query_6,
  JSON_QUERY(j, '$.*') AS json_query_7, JSON_QUERY(j, '$.l[*].k') AS json_query_8, JSON_QUERY(j, 'lax $.l[*].k') AS json_query_9,
  JSON_QUERY(j, '$.b.c[1:3]') AS json_query_10, JSON_QUERY(j, '$.b.c[-2:]') AS json_query_11, JSON_QUERY(j, '$[0,2]') AS json_query_12,
  JSON_QUERY(j, '$[''a'',''n'']') AS json_query_13, JSON_QUERY(j, '$.l[?(@.k == ''x'' || @.v >= 3)].v') AS json_query_14,
  JSON_QUERY(j, '$.l[?(@.v < 3 && @.v != 1)]') AS json_query_15, JSON_QUERY(j, '$..[0]') AS json_query_16,
  JSON_QUERY(j, '$.b.c' RETURNING ARRAY<STRING>) AS json_query_17,
  JSON_QUOTE(j) AS json_quote_1, JSON_UNQUOTE(j) AS json_unquote_1, JSON_STRING(j) AS json_string_1
FROM documents;
