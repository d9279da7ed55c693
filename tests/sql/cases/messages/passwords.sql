CREATE TABLE a (id INT) WITH ('connector' = 'jdbc', 'password' = 'hunter2' 'username' = 'me');
CREATE TABLE b (id INT) WITH ('url' = 'jdbc:postgresql://me:hunter2@db/shop', connector = 'jdbc');
CREATE TABLE c (id INT) WITH ('password' 'hunter2');
CREATE TABLE d (id INT) WITH ('password' = "hunter2");
CREATE TABLE e (id INT) WITH ('password' = hunter2);
CREATE TABLE g (id INT) WITH ('password': 'hunter2');
CREATE TABLE h (id INT) WITH ('pasword' = 'hunter2' 'pwd' => 'hunter2');
CREATE TABLE f (id INT) WITH ('password' = 'hunter2);
