/**
 * Public API: {@link io.muster.testkit.cluster.TestCluster} is a real cluster in the JVM of a test, and {@link
 * io.muster.testkit.cluster.MusterTest} gives one to a test method of JUnit. Only the latter needs JUnit. Depends on {@code io.muster} as a
 * program that embeds it does.
 */
@NullMarked
package io.muster.testkit.cluster;

import org.jspecify.annotations.NullMarked;
