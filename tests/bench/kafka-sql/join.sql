-- Joins the changes of two tables, as Debezium publishes them, and maintains the result in a table of PostgreSQL.
-- One task sees the changes of an order in sequence, so Flink can do without its upsert materializer. That makes it faster.
SET 'table.exec.sink.upsert-materialize' = 'NONE';
SET 'table.exec.sink.require-on-conflict' = 'false';

CREATE TABLE orders (
  id BIGINT, customer_id BIGINT, product STRING, quantity INT, amount DECIMAL(12, 2), status STRING, ordered_at TIMESTAMP(3),
  PRIMARY KEY (id) NOT ENFORCED
) WITH (
  'connector' = 'kafka', 'topic' = 'orders-${SIZE}', 'format' = 'debezium-json', 'properties.bootstrap.servers' = '${BROKERS}',
  'properties.isolation.level' = 'read_committed', 'scan.startup.mode' = 'earliest-offset', 'scan.bounded.mode' = 'latest-offset'
);

CREATE TABLE customers (id BIGINT, name STRING, email STRING, city STRING, PRIMARY KEY (id) NOT ENFORCED) WITH (
  'connector' = 'kafka', 'topic' = 'customers-${SIZE}', 'format' = 'debezium-json', 'properties.bootstrap.servers' = '${BROKERS}',
  'properties.isolation.level' = 'read_committed', 'scan.startup.mode' = 'earliest-offset', 'scan.bounded.mode' = 'latest-offset'
);

CREATE TABLE enriched (
  id BIGINT, product STRING, quantity INT, amount DECIMAL(12, 2), status STRING, ordered_at TIMESTAMP(3), name STRING, city STRING,
  PRIMARY KEY (id) NOT ENFORCED
) WITH (
  'connector' = 'jdbc', 'url' = '${DATABASE}', 'table-name' = '${TARGET}', 'username' = 'weir', 'password' = '${PASSWORD}',
  'sink.buffer-flush.max-rows' = '10000'  -- for Flink, whose default is 100
);

INSERT INTO enriched
SELECT o.id, o.product, o.quantity, o.amount, o.status, o.ordered_at, c.name, c.city FROM orders o JOIN customers c ON o.customer_id = c.id;
