package io.muster.testkit.cluster;

import java.lang.annotation.Documented;
import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/**
 * A test method of JUnit Jupiter with a cluster of its own, as a parameter of the type {@link TestCluster}. No node has been started yet. The
 * cluster is closed after the test. Methods with {@code @BeforeEach} and {@code @AfterEach} may have the same parameter.
 *
 * <pre>{@code
 * @MusterTest(nodes = 3)
 * void failover(TestCluster cluster) {
 *     cluster.joinAll(node -> new Billing(store));
 * }
 * }</pre>
 */
@Documented
@Target({ElementType.METHOD, ElementType.ANNOTATION_TYPE})
@Retention(RetentionPolicy.RUNTIME)
@Test
@ExtendWith(ClusterOfTest.class)
public @interface MusterTest {
    /** How many nodes the cluster has. With three, one of them may fail. */
    int nodes() default 3;
}
