package io.muster.controller.decide.resource;

import io.muster.metadata.image.MetadataImage;
import io.muster.metadata.image.resource.Affinity;
import io.muster.metadata.image.resource.Resource;
import java.util.List;
import java.util.Optional;

/** Which resources may be placed by which others. Stateless. */
final class AffinityChecks {
    private AffinityChecks() {}

    /** The id of the resource that an operator names; none if the name is empty. */
    static long id(MetadataImage image, String name) {
        return name.isEmpty()
                ? Affinity.NONE
                : ResourceChecks.alterable(image, name).id();
    }

    /** The name of a resource; empty if there is none with this id, or no longer. */
    static String name(MetadataImage image, long id) {
        return image.resource(id).map(Resource::name).orElse("");
    }

    /**
     * What contradicts that a resource is like this, a clause; empty if nothing does.
     *
     * @param wanted the resource as it is to be, with its planned number of partitions
     */
    static Optional<String> problem(MetadataImage image, Resource wanted) {
        Affinity affinity = wanted.affinity();
        Resource other = image.resource(affinity.other()).orElse(null);
        if (affinity.isColocated() && affinity.isApart()) {
            return Optional.of(
                    "it cannot be co-located with one resource and apart from another; use only one of the two");
        }
        if (other != null && leadsTo(image, other, wanted.id())) {
            return Optional.of(
                    other.id() == wanted.id()
                            ? "a resource cannot have an affinity to itself"
                            : other.name() + " has an affinity to "
                                    + name(image, other.affinity().other())
                                    + ", which would form a cycle; remove that affinity first");
        }
        List<Resource> followers = followers(image, wanted.id());
        if (other != null && affinity.isColocated()) {
            if (other.affinity().isColocated()) {
                return Optional.of(other.name() + " is itself co-located with "
                        + name(image, other.affinity().colocatedWith()) + "; co-locate it with that one");
            }
            if (!followers.isEmpty()) {
                return Optional.of(names(followers) + (followers.size() == 1 ? " is" : " are")
                        + " co-located with it; co-locate those with " + other.name() + " first");
            }
            return misfit(wanted, other);
        }
        return followers.stream()
                .flatMap(follower -> misfit(follower, wanted).stream())
                .findFirst();
    }

    /** True if {@code from} is the resource with this id, or is placed by it, however many are in between. */
    private static boolean leadsTo(MetadataImage image, Resource from, long id) {
        Resource next = from;
        while (next != null && next.id() != id) {
            next = image.resource(next.affinity().other()).orElse(null);
        }
        return next != null;
    }

    /** Why the brokers of {@code anchor} would not do for {@code follower}, a clause. */
    private static Optional<String> misfit(Resource follower, Resource anchor) {
        String pair = follower.name() + ", co-located with " + anchor.name() + ", ";
        if (follower.planned() > anchor.planned()) {
            return Optional.of(pair + "would have " + follower.planned() + " partitions and " + anchor.name() + " only "
                    + anchor.planned());
        }
        if (follower.replicationFactor() > anchor.replicationFactor()) {
            return Optional.of(pair + "would have " + follower.replicationFactor() + " replicas and " + anchor.name()
                    + " only " + anchor.replicationFactor());
        }
        return anchor.requiredTags()
                        .entrySet()
                        .containsAll(follower.requiredTags().entrySet())
                ? Optional.empty()
                : Optional.of(pair + "would require tags that " + anchor.name() + " does not require");
    }

    /** The resources that are co-located with one, but for those that are being deleted. */
    static List<Resource> followers(MetadataImage image, long id) {
        return image.resourceIndex().colocatedWith(id).stream()
                .filter(each -> !each.isShrinking())
                .toList();
    }

    /** "billing, jobs". */
    static String names(List<Resource> resources) {
        return String.join(", ", resources.stream().map(Resource::name).toList());
    }
}
