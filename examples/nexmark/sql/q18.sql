-- Each bidder's last bid for each auction.
CREATE TABLE q18 WITH ('connector' = 'blackhole') AS
SELECT auction, bidder, price, channel, url, ts, extra
FROM (SELECT *, ROW_NUMBER() OVER (PARTITION BY bidder, auction ORDER BY ts DESC) AS place FROM bids) WHERE place = 1;
