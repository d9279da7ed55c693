-- The average winning price of each category.
CREATE VIEW winning AS
SELECT a.category, MAX(b.price) AS price
FROM auctions a JOIN bids b ON b.auction = a.id AND b.ts BETWEEN a.ts AND a.expires
GROUP BY a.id, a.category;

CREATE TABLE q4 WITH ('connector' = 'blackhole') AS
SELECT category, AVG(price) AS average FROM winning GROUP BY category;
