-- Bids in files, a folder for each minute.
CREATE TABLE q10 (auction BIGINT, bidder BIGINT, price BIGINT, ts TIMESTAMP(3), extra STRING, dt STRING, hm STRING) PARTITIONED BY (dt, hm)
WITH ('connector' = 'filesystem', 'path' = '${OUT}/q10', 'format' = 'csv', 'sink.rolling-policy.rollover-interval' = '1min');

INSERT INTO q10 SELECT auction, bidder, price, ts, extra, DATE_FORMAT(ts, 'yyyy-MM-dd'), DATE_FORMAT(ts, 'HH:mm') FROM bids;
