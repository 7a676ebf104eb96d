package io.muster;

import io.muster.agent.Ownership;
import io.muster.agent.core.port.AgentListener;
import io.muster.logging.SafeLogger;
import io.muster.metadata.image.MetadataImage;
import java.util.LinkedHashSet;
import java.util.Set;
import java.util.function.Supplier;

/** Warns when a workload that is named after one resource leads another; once for each. For the agent's thread, except for {@link #follow}. */
final class ForeignResourceWarning implements AgentListener {
    private static final SafeLogger LOG = SafeLogger.of(Muster.class);
    private static final int RESOURCES_MAX = 20;

    private final String name;
    private final Set<String> singletons;
    private final Set<String> others = new LinkedHashSet<>();
    private int warned;
    private boolean isResource;
    private volatile Supplier<MetadataImage> image = () -> MetadataImage.EMPTY;

    /**
     * @param isDeclared the application declares a resource with the workload's name
     * @param singletons the resources that have workloads of their own
     */
    ForeignResourceWarning(String name, boolean isDeclared, Set<String> singletons) {
        this.singletons = singletons;
        this.name = name;
        this.isResource = isDeclared;
    }

    /** Also looks for the name in the node's metadata. */
    void follow(Supplier<MetadataImage> ofNode) {
        image = ofNode;
    }

    @Override
    public void granted(Ownership ownership) {
        String resource = ownership.partition().resource();
        if (resource.equals(name)) {
            isResource = true;
        } else if (others.size() < RESOURCES_MAX && !singletons.contains(resource)) {
            others.add(resource);
        }
        if (warned < others.size() && (isResource || image.get().resource(name).isPresent())) {
            others.stream().skip(warned).forEach(this::warn);
            warned = others.size();
        }
    }

    private void warn(String other) {
        LOG.warn(
                "The workload {} also leads the resource {}, so its work may run twice. Name its resources with"
                        + " Muster.Builder.handles. If the other one is left over, run 'muster resources delete {}'",
                name,
                other,
                other);
    }
}
