/** The suite {@code kafka}: Kafka's own clients judge the example broker. */
@NullMarked
package io.muster.bench.kafka;

import org.jspecify.annotations.NullMarked;
