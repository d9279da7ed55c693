-- Every bid.
CREATE TABLE q0 WITH ('connector' = 'blackhole') AS
SELECT auction, bidder, price, ts, extra FROM bids;
