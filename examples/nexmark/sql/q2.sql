-- The bids for some auctions.
CREATE TABLE q2 WITH ('connector' = 'blackhole') AS
SELECT auction, price FROM bids WHERE MOD(auction, 123) = 0;
