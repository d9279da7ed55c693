-- The bids of each bidder in ten seconds of the clock.
CREATE VIEW clocked AS SELECT bidder, PROCTIME() AS seen FROM bids;

CREATE TABLE q12 WITH ('connector' = 'blackhole') AS
SELECT bidder, COUNT(*) AS bid_count, window_start AS began, window_end AS ended
FROM TABLE(TUMBLE(TABLE clocked, DESCRIPTOR(seen), INTERVAL '10' SECOND))
GROUP BY window_start, window_end, bidder;
