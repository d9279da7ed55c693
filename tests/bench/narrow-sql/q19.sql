-- q19 with the columns of the C++ query.
CREATE TABLE q19 WITH ('connector' = 'blackhole') AS
SELECT * FROM (SELECT auction, bidder, price, ts, ROW_NUMBER() OVER (PARTITION BY auction ORDER BY price DESC) AS place FROM bids)
WHERE place <= 10;
