-- The ten highest bids of each auction.
CREATE TABLE q19 WITH ('connector' = 'blackhole') AS
SELECT * FROM (SELECT *, ROW_NUMBER() OVER (PARTITION BY auction ORDER BY price DESC) AS place FROM bids) WHERE place <= 10;
