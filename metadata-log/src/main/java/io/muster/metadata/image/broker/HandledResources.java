package io.muster.metadata.image.broker;

import com.google.common.collect.ImmutableSet;
import io.muster.log.v1.BrokerWorkload;
import java.util.Set;
import java.util.TreeSet;

/**
 * The work that a broker's process can run.
 *
 * @param names the resources that an application handles; empty for all
 */
public record HandledResources(Kind kind, Set<String> names) {
    /** A registration from before format level 7. */
    public static final HandledResources UNKNOWN = new HandledResources(Kind.UNKNOWN, Set.of());

    public static final HandledResources ALL = new HandledResources(Kind.APPLICATION, Set.of());
    public static final HandledResources NONE = new HandledResources(Kind.NO_APPLICATION, Set.of());

    /** What runs in the process. */
    public enum Kind {
        UNKNOWN,
        APPLICATION,
        NO_APPLICATION
    }

    public HandledResources {
        names = ImmutableSet.copyOf(names); // Set.copyOf is slow for many similar names
    }

    public static HandledResources only(Set<String> names) {
        return new HandledResources(Kind.APPLICATION, names);
    }

    public static HandledResources of(BrokerWorkload record) {
        return record.getNone() ? NONE : only(Set.copyOf(record.getResourcesList()));
    }

    /** How an application takes a resource that it does not handle, as a clause. */
    public static String howToHandle(String resource) {
        return "call handles(\"" + resource + "\", ...) with all its resources, or handlesAll(), on its Muster.Builder"
                + " (with Workloads.byResource, add a key)";
    }

    public BrokerWorkload toRecord() {
        return BrokerWorkload.newBuilder()
                .setNone(kind == Kind.NO_APPLICATION)
                .addAllResources(new TreeSet<>(names))
                .build();
    }

    public boolean isKnown() {
        return kind != Kind.UNKNOWN;
    }

    /** True if an application has named its resources, and this is not one of them. */
    public boolean excludes(String resource) {
        return !names.isEmpty() && !names.contains(resource);
    }
}
