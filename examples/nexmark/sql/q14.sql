-- Dear bids, with their time of day and a count of letters.
CREATE FUNCTION count_char AS 'com.github.nexmark.flink.udf.CountChar';

CREATE TABLE q14 WITH ('connector' = 'blackhole') AS
SELECT auction, bidder, price * 0.908 AS euros,
  CASE WHEN HOUR(ts) BETWEEN 8 AND 18 THEN 'dayTime' WHEN HOUR(ts) IN (7, 19) THEN 'otherTime' ELSE 'nightTime' END AS time_of_day,
  ts, extra, count_char(extra, 'c') AS c_count
FROM bids WHERE price * 0.908 > 1000000 AND price * 0.908 < 50000000;
