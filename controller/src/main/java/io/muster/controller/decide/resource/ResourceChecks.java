package io.muster.controller.decide.resource;

import io.muster.controller.decide.KnownResources;
import io.muster.controller.decide.Refusal;
import io.muster.error.ErrorCode;
import io.muster.error.MusterException;
import io.muster.metadata.image.MetadataImage;
import io.muster.metadata.image.PartitionState;
import io.muster.metadata.image.resource.Resource;
import java.util.Collection;
import java.util.Map;
import java.util.Optional;

/** Validates the tags, properties and policy of a resource. */
public final class ResourceChecks {
    static final int MAX_TAGS = 32;
    /** Characters of all names and values of a resource's properties. The limits of batches and replies allow for this many. */
    static final int MAX_PROPERTIES_CHARS = MAX_TAGS * 2 * KnownResources.MAX_NAME_CHARS;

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
            throw refusal(name).conflict("it is being deleted");
        }
        return resource;
    }

    static Refusal refusal(String name) {
        return new Refusal("Resource " + name + " cannot be changed");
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
        int longest = Math.max(longest(tags.keySet()), longest(tags.values()));
        checkSize(name, "tags", tags.size(), "part", longest);
    }

    static void checkProperties(String name, Map<String, String> properties) {
        checkSize(name, "properties", properties.size(), "name", longest(properties.keySet()));
        if (properties.containsKey("")) {
            throw refuse("Resource " + name + " has a property without a name; write name=value.");
        }
        long total = properties.entrySet().stream()
                .mapToLong(property ->
                        (long) property.getKey().length() + property.getValue().length())
                .sum();
        if (total > MAX_PROPERTIES_CHARS) {
            throw refuse("The property names and values of resource " + name + " have " + total
                    + " characters in total and the limit is " + MAX_PROPERTIES_CHARS
                    + "; shorten or remove some, or store a reference to the data.");
        }
    }

    private static int longest(Collection<String> texts) {
        return texts.stream().mapToInt(String::length).max().orElse(0);
    }

    private static void checkSize(String name, String what, int count, String part, int longest) {
        if (count > MAX_TAGS || longest > KnownResources.MAX_NAME_CHARS) {
            throw refuse("Resource " + name + " specifies " + count + " " + what + ", the longest " + part + " has "
                    + longest + " characters; the limits are " + MAX_TAGS + " and " + KnownResources.MAX_NAME_CHARS
                    + ".");
        }
    }

    private static MusterException refuse(String message) {
        return new MusterException(ErrorCode.INVALID_ARGUMENT, message);
    }
}
