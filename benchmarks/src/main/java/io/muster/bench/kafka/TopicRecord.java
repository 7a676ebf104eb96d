package io.muster.bench.kafka;

/** A record and its place in a topic. */
record TopicRecord(int partition, long offset, String value) {}
