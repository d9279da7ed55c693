-- Models have names of their own, and are planned without their files.
CREATE TABLE risk (amount DECIMAL(9, 2), shop STRING, label BOOLEAN, ts TIMESTAMP(3), WATERMARK FOR ts AS ts) WITH ('connector' = 'datagen');
CREATE TABLE releases (version BIGINT, path STRING, note STRING) WITH ('connector' = 'datagen');
CREATE MODEL risk INPUT (amount DOUBLE, shop STRING) OUTPUT (label INT, chances ARRAY<FLOAT>, made_by STRING METADATA FROM 'version')
COMMENT 'of fraud' WITH ('provider' = 'onnx', 'path' = 'none.onnx', 'nulls' = 'skip');
CREATE MODEL IF NOT EXISTS risk OUTPUT (other INT) WITH ('path' = 'other');
CREATE TEMPORARY MODEL draft OUTPUT (p DOUBLE) WITH ('path' = 'none.ubj');
ALTER MODEL risk SET ('path' = 'risk/{version}.onnx', 'version' = '7');
ALTER MODEL risk RESET ('nulls');
ALTER MODEL draft RENAME TO final;
SHOW MODELS;
SHOW TABLES;
SHOW CREATE MODEL risk;
DESCRIBE MODEL risk;

CREATE VIEW scored AS SELECT * FROM ML_PREDICT(TABLE risk, MODEL risk, DESCRIPTOR(amount, shop), VERSIONS => TABLE releases);
DESCRIBE scored;
EXPLAIN SELECT window_end, SUM(label0) FROM TUMBLE(TABLE scored, DESCRIPTOR(ts), INTERVAL '1' HOUR) GROUP BY window_start, window_end;
EXPLAIN SELECT p FROM TABLE(ML_PREDICT(INPUT => TABLE risk, MODEL => MODEL final, ARGS => DESCRIPTOR(amount), CONFIG => MAP['async', 'true']));

DROP TEMPORARY MODEL final;
DROP MODEL risk;
DROP MODEL IF EXISTS risk;
SHOW MODELS;
SHOW TABLES;
