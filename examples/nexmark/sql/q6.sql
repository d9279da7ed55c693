-- The average of a seller's last eleven winning prices. Flink cannot run it.
CREATE VIEW winning AS
SELECT * FROM (
  SELECT a.id, a.seller, b.price, b.ts, ROW_NUMBER() OVER (PARTITION BY a.id, a.seller ORDER BY b.price DESC) AS place
  FROM auctions a JOIN bids b ON b.auction = a.id AND b.ts BETWEEN a.ts AND a.expires
) WHERE place = 1;

CREATE TABLE q6 WITH ('connector' = 'blackhole') AS
SELECT seller, AVG(price) OVER (PARTITION BY seller ORDER BY ts, id ROWS BETWEEN 10 PRECEDING AND CURRENT ROW) AS average FROM winning;
