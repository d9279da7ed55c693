-- Prices in euros.
CREATE TABLE q1 WITH ('connector' = 'blackhole') AS
SELECT auction, bidder, price * 0.908 AS euros, ts, extra FROM bids;
