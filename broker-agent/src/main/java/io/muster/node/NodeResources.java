package io.muster.node;

import io.muster.logging.SafeLogger;
import java.util.Deque;
import java.util.concurrent.ConcurrentLinkedDeque;

/** The open components of a node, closed in reverse order. Thread-safe. */
final class NodeResources {
    private static final SafeLogger LOG = SafeLogger.of(NodeResources.class);

    private final int nodeId;
    private final Deque<AutoCloseable> opened = new ConcurrentLinkedDeque<>();

    NodeResources(int nodeId) {
        this.nodeId = nodeId;
    }

    <T extends AutoCloseable> T add(T component) {
        opened.push(component);
        return component;
    }

    /** Adds a component that is closed after all others. */
    void addOutermost(AutoCloseable component) {
        opened.addLast(component);
    }

    void closeAll() {
        for (AutoCloseable component = opened.poll(); component != null; component = opened.poll()) {
            try {
                component.close();
            } catch (Exception | Error e) { // close the others anyway
                LOG.warn("Could not close a component of node {}: {}", nodeId, e.toString());
            }
        }
    }
}
