-- The highest epoch that has owned each partition.
CREATE TABLE IF NOT EXISTS owner (resource VARCHAR(249), part INT, epoch BIGINT NOT NULL, PRIMARY KEY (resource, part));

CREATE TABLE IF NOT EXISTS orders (id BIGINT PRIMARY KEY, customer VARCHAR NOT NULL);
CREATE TABLE IF NOT EXISTS outbox (part INT, id BIGINT, PRIMARY KEY (part, id));

CREATE TABLE IF NOT EXISTS job_run (job VARCHAR(300), run_on DATE, PRIMARY KEY (job, run_on));
CREATE TABLE IF NOT EXISTS report (made_on DATE NOT NULL, orders BIGINT NOT NULL);
