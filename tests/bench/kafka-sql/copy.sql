-- Converts the price of each bid, and writes the bid to another topic with its auction as the key.
CREATE TABLE bids (auction BIGINT, bidder BIGINT, price BIGINT, channel STRING, url STRING, ts TIMESTAMP(3), extra STRING) WITH (
  'connector' = 'kafka', 'topic' = 'bids-${SIZE}', 'format' = 'json', 'properties.bootstrap.servers' = '${BROKERS}',
  'properties.isolation.level' = 'read_committed', 'scan.startup.mode' = 'earliest-offset', 'scan.bounded.mode' = 'latest-offset'
);

CREATE TABLE euros (auction BIGINT, bidder BIGINT, price DECIMAL(23, 3), channel STRING, url STRING, ts TIMESTAMP(3), extra STRING) WITH (
  'connector' = 'kafka', 'topic' = '${TARGET}', 'format' = 'json', 'key.format' = 'json', 'key.fields' = 'auction',
  'properties.bootstrap.servers' = '${BROKERS}', 'properties.compression.type' = '${COMPRESSION}',
  'sink.delivery-guarantee' = '${GUARANTEE}', 'sink.transactional-id-prefix' = '${TARGET}',
  -- Weir needs none of these three.
  'properties.batch.size' = '1000000', 'properties.linger.ms' = '5', 'properties.transaction.timeout.ms' = '600000'
);

INSERT INTO euros SELECT auction, bidder, 0.908 * price, channel, url, ts, extra FROM bids;
