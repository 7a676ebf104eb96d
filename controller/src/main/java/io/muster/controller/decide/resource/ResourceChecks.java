package io.muster.controller.decide.resource;

import io.muster.controller.decide.KnownResources;
import io.muster.error.ErrorCode;
import io.muster.error.MusterException;
import io.muster.metadata.image.MetadataImage;
import io.muster.metadata.image.PartitionState;
import io.muster.metadata.image.resource.Resource;
import java.util.Map;
import java.util.Optional;

/** Validates the tags, properties and policy of a resource. */
public final class ResourceChecks {
    static final int MAX_TAGS = 32;
    static final int MAX_WEIGHT = 1_000_000;

    private ResourceChecks() {}

    /**
     * A resource that an operator wants to change.
     *
     * @throws MusterException if there is none, or it is not complete
     */
    static Resource alterable(MetadataImage image, String name) {
        Resource resource = KnownResources.resource(image, name);
        CreateResource.checkComplete(name, image);
        if (resource.isShrinking()) {
            throw new MusterException(ErrorCode.FAILED_PRECONDITION, unchanged(name, "it is being deleted"));
        }
        return resource;
    }

    /** The refusal of a change. */
    static String unchanged(String name, String why) {
        return "Resource " + name + " cannot be changed: " + why + ".";
    }

    /** What is wrong with these parts of a policy, a clause that says what to do; empty if nothing is. */
    static Optional<String> policyProblem(int replicas, int weight) {
        if (replicas < 1 || replicas > PartitionState.MAX_REPLICAS) {
            return Optional.of(replicas + " replicas are outside 1 to " + PartitionState.MAX_REPLICAS
                    + "; choose a number in that range");
        }
        if (weight < 1 || weight > MAX_WEIGHT) {
            return Optional.of("weight " + weight + " is outside 1 to " + MAX_WEIGHT + "; the default is 100");
        }
        return Optional.empty();
    }

    static void checkTags(String name, Map<String, String> tags) {
        checkSize(name, "tags", tags);
    }

    static void checkProperties(String name, Map<String, String> properties) {
        checkSize(name, "properties", properties);
        if (properties.containsKey("")) {
            throw refuse("Resource " + name + " has a property without a name; write name=value.");
        }
    }

    private static void checkSize(String name, String what, Map<String, String> labels) {
        int longest = 0;
        for (Map.Entry<String, String> label : labels.entrySet()) {
            longest = Math.max(
                    longest, Math.max(label.getKey().length(), label.getValue().length()));
        }
        if (labels.size() > MAX_TAGS || longest > KnownResources.MAX_NAME_CHARS) {
            throw refuse("Resource " + name + " specifies " + labels.size() + " " + what + ", the longest part has "
                    + longest + " characters; the limits are " + MAX_TAGS + " and " + KnownResources.MAX_NAME_CHARS
                    + ".");
        }
    }

    private static MusterException refuse(String message) {
        return new MusterException(ErrorCode.INVALID_ARGUMENT, message);
    }
}
