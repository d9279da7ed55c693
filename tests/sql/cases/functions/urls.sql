-- Parts of URLs as java.net.URL finds them, and IPv4 addresses.
-- modes: 1
CREATE TABLE urls (id INT, u STRING)
WITH ('connector' = 'filesystem', 'path' = '${HERE}/urls.jsonl', 'format' = 'json');

CREATE TABLE results WITH ('connector' = 'filesystem', 'path' = '${OUT}/results', 'format' = 'json') AS
SELECT id,
  PARSE_URL(u, 'PROTOCOL') AS parse_url_1, PARSE_URL(u, 'AUTHORITY') AS parse_url_2, PARSE_URL(u, 'USERINFO') AS parse_url_3,
  PARSE_URL(u, 'HOST') AS parse_url_4, PARSE_URL(u, 'FILE') AS parse_url_5, PARSE_URL(u, 'PATH') AS parse_url_6,
  PARSE_URL(u, 'QUERY') AS parse_url_7, PARSE_URL(u, 'REF') AS parse_url_8, PARSE_URL(u, 'host') AS parse_url_9,
  PARSE_URL(u, 'QUERY', 'x') AS parse_url_10, PARSE_URL(u, 'QUERY', 'y') AS parse_url_11, PARSE_URL(u, 'PATH', 'x') AS parse_url_12,
  INET_ATON(u) AS inet_aton_1, INET_NTOA(INET_ATON(u) * 2) AS inet_ntoa_1
FROM urls;
