-- Rows without an end are never all there.
CREATE TABLE g (v INT) WITH ('connector' = 'datagen');
SELECT v FROM g ORDER BY v;
