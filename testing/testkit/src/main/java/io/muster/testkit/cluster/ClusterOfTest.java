package io.muster.testkit.cluster;

import org.junit.jupiter.api.extension.AfterEachCallback;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.jupiter.api.extension.ExtensionContext.Namespace;
import org.junit.jupiter.api.extension.ExtensionContext.Store;
import org.junit.jupiter.api.extension.ParameterContext;
import org.junit.jupiter.api.extension.ParameterResolver;
import org.junit.platform.commons.support.AnnotationSupport;

/** Gives each {@link MusterTest} its cluster, and closes it. Uses only what JUnit 5 has, too. Stateless. */
final class ClusterOfTest implements ParameterResolver, AfterEachCallback {
    private static final Namespace NAMESPACE = Namespace.create(ClusterOfTest.class);

    @Override
    public boolean supportsParameter(ParameterContext parameter, ExtensionContext test) {
        return parameter.getParameter().getType() == TestCluster.class
                && test.getTestMethod().isPresent();
    }

    @Override
    public TestCluster resolveParameter(ParameterContext parameter, ExtensionContext test) {
        Store store = test.getStore(NAMESPACE);
        TestCluster known = store.get(TestCluster.class, TestCluster.class);
        if (known != null) {
            return known;
        }
        int nodes = AnnotationSupport.findAnnotation(test.getRequiredTestMethod(), MusterTest.class)
                .orElseThrow()
                .nodes();
        TestCluster made = TestCluster.of(nodes);
        store.put(TestCluster.class, made);
        return made;
    }

    @Override
    public void afterEach(ExtensionContext test) {
        TestCluster cluster = test.getStore(NAMESPACE).remove(TestCluster.class, TestCluster.class);
        if (cluster != null) {
            cluster.close();
        }
    }
}
