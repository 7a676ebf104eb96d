/** Runs {@code examples/kafka-broker} and Kafka itself under the same client and the same faults. */
@NullMarked
package io.muster.bench.kafka;

import org.jspecify.annotations.NullMarked;
