-- The bids of each bidder's sessions.
CREATE TABLE q11 WITH ('connector' = 'blackhole') AS
SELECT bidder, COUNT(*) AS bid_count, SESSION_START(ts, INTERVAL '10' SECOND) AS began, SESSION_END(ts, INTERVAL '10' SECOND) AS ended
FROM bids GROUP BY bidder, SESSION(ts, INTERVAL '10' SECOND);
