-- Finds earlier support tickets that resemble each new one. An embedding model turns the texts into vectors, and PostgreSQL searches them.
-- It needs a server for embeddings, and this table in a database with pgvector; 384 is the dimension of all-MiniLM-L6-v2:
--
--   CREATE EXTENSION vector;
--   CREATE TABLE tickets (id int PRIMARY KEY, body text, embedding vector(384));
--   CREATE INDEX ON tickets USING hnsw (embedding vector_cosine_ops);
--
-- Run it in this folder, with the database's password in PGPASSWORD:
--
--   weir sql tickets.sql --endpoint http://localhost:8080/v1/embeddings --database 'jdbc:postgresql://localhost/support?user=weir'
CREATE MODEL embedder INPUT (body STRING) OUTPUT (embedding ARRAY<FLOAT>)
WITH ('provider' = 'openai', 'endpoint' = '${endpoint}', 'model' = 'all-MiniLM-L6-v2');

CREATE TABLE solved (id INT, body STRING) WITH ('connector' = 'filesystem', 'path' = 'solved.csv', 'format' = 'csv');
CREATE TABLE incoming WITH ('path' = 'incoming.csv') LIKE solved;  -- or a Kafka topic

CREATE TABLE tickets (id INT PRIMARY KEY NOT ENFORCED, body STRING, embedding ARRAY<FLOAT>)
WITH ('connector' = 'jdbc', 'url' = '${database}', 'table-name' = 'tickets', 'password.from-environment' = 'PGPASSWORD');

SET 'table.dml-sync' = 'true';
INSERT INTO tickets SELECT * FROM ML_PREDICT(TABLE solved, MODEL embedder, DESCRIPTOR(body));

SELECT ticket.body, earlier.body, ROUND(earlier.score, 2)
FROM ML_PREDICT(TABLE incoming, MODEL embedder, DESCRIPTOR(body)) AS ticket,
     LATERAL TABLE(VECTOR_SEARCH(TABLE tickets, DESCRIPTOR(embedding), ticket.embedding, 1)) AS earlier
WHERE earlier.score > 0.4;
