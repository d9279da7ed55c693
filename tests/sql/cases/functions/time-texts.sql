-- Times from texts and numbers and back, in a zone with gaps and overlaps. TO_TIMESTAMP is strict and UNIX_TIMESTAMP lenient.
-- modes: 1
SET 'table.local-time-zone' = 'Europe/Berlin';
CREATE TABLE stamps (id INT, s STRING, p STRING, e BIGINT)
WITH ('connector' = 'filesystem', 'path' = '${HERE}/stamps.jsonl', 'format' = 'json');

CREATE TABLE results WITH ('connector' = 'filesystem', 'path' = '${OUT}/results', 'format' = 'json') AS
SELECT id,
  TO_TIMESTAMP(s) AS to_timestamp_1, TO_TIMESTAMP(s, p) AS to_timestamp_2,
  TO_TIMESTAMP(s, 'yyyy-MM-dd[ HH:mm:ss[.SS]]') AS to_timestamp_3, TO_DATE(LEFT(s, 10)) AS to_date_1,
  CASE WHEN s <> 'soon' THEN TO_DATE(s, p) END AS case_1, UNIX_TIMESTAMP(s) AS unix_timestamp_1,
  UNIX_TIMESTAMP(s, p) AS unix_timestamp_2,
  DATE_FORMAT(s, 'dd.MM.yy u') AS date_format_1, CONVERT_TZ(s, 'Europe/Berlin', 'UTC') AS convert_tz_1,
  CONVERT_TZ(s, 'PST', 'GMT+5:30') AS convert_tz_2, CONVERT_TZ(s, 'UTC', 'Nowhere') AS convert_tz_3,
  FROM_UNIXTIME(e) AS from_unixtime_1, FROM_UNIXTIME(e, 'YYYY ww E a SSS') AS from_unixtime_2,
  FROM_UNIXTIME(MOD(e, 2000000000), 'HH:mm z Z X XXX') AS from_unixtime_3,
  TO_TIMESTAMP_LTZ(e, 0) AS to_timestamp_ltz_1, TO_TIMESTAMP_LTZ(e) AS to_timestamp_ltz_2, TO_TIMESTAMP_LTZ(e, 6) AS to_timestamp_ltz_3,
  TO_TIMESTAMP_LTZ(MOD(e, 9999) / 4E0, 0) AS to_timestamp_ltz_4, TO_TIMESTAMP_LTZ(e * 0.5, 3) AS to_timestamp_ltz_5,
  TO_TIMESTAMP_LTZ(s, p) AS to_timestamp_ltz_6, TO_TIMESTAMP_LTZ(s, p, 'America/New_York') AS to_timestamp_ltz_7,
  HOUR(TO_TIMESTAMP_LTZ(e, 0)) AS hour_1, DAYOFMONTH(TO_TIMESTAMP_LTZ(e, 0)) AS dayofmonth_1,
  FLOOR(TO_TIMESTAMP_LTZ(e, 0) TO DAY) AS floor_1, CEIL(TO_TIMESTAMP_LTZ(e, 0) TO HOUR) AS ceil_1,
  FLOOR(TO_TIMESTAMP_LTZ(e, 0) TO MONTH) AS floor_2, DATE_FORMAT(TO_TIMESTAMP_LTZ(e, 0), 'yyyy-MM-dd HH:mm') AS date_format_2,
  TIMESTAMPDIFF(HOUR, TO_TIMESTAMP_LTZ(0, 0), TO_TIMESTAMP_LTZ(e, 0)) AS timestampdiff_1
FROM stamps;
