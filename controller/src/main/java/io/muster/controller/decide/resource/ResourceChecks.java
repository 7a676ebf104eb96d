package io.muster.controller.decide.resource;

import io.muster.error.ErrorCode;
import io.muster.error.MusterException;
import io.muster.metadata.image.MetadataImage;
import io.muster.metadata.image.PartitionState;
import io.muster.metadata.image.resource.Resource;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;

/** What every name and tag of a resource must be. */
public final class ResourceChecks {
    static final int MAX_NAME_CHARS = 249;
    static final int MAX_TAGS = 32;
    static final int MAX_WEIGHT = 1_000_000;
    private static final int SHOWN_CHARS = 40;
    private static final Pattern NAME = Pattern.compile("[a-zA-Z0-9._-]+");

    private ResourceChecks() {}

    static void checkName(String name) {
        if (name.isEmpty()) {
            throw refuse("A resource needs a name: 1 to " + MAX_NAME_CHARS
                    + " letters, digits, dots, underscores or dashes.");
        }
        if (name.length() > MAX_NAME_CHARS) {
            throw refuse("The resource name that starts with '" + shown(name) + "' has " + name.length()
                    + " characters and the limit is " + MAX_NAME_CHARS + "; choose a shorter one.");
        }
        if (!NAME.matcher(name).matches()) {
            throw refuse("The resource name '" + shown(name)
                    + "' is invalid: only letters a-z and A-Z, digits, dots, underscores and dashes are allowed.");
        }
        if (name.equals(".") || name.equals("..")) {
            throw refuse("The resource name '" + name
                    + "' is invalid: it is a reserved directory name; choose another one.");
        }
    }

    /**
     * A resource that an operator names.
     *
     * @throws MusterException NOT_FOUND with what to do
     */
    public static Resource resource(MetadataImage image, String name) {
        checkName(name);
        return image.resource(name)
                .orElseThrow(() -> new MusterException(
                        ErrorCode.NOT_FOUND,
                        "There is no resource '" + name + "'; 'muster resources list' shows all."));
    }

    /**
     * A resource that an operator wants to change.
     *
     * @throws MusterException if there is none, or it is not complete
     */
    static Resource alterable(MetadataImage image, String name) {
        Resource resource = resource(image, name);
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

    /**
     * A partition that an operator names.
     *
     * @throws MusterException NOT_FOUND with what to do
     */
    public static PartitionState partition(MetadataImage image, String resource, int partition) {
        checkName(resource);
        return image.resource(resource)
                .flatMap(found -> image.partition(found.id(), partition))
                .orElseThrow(() -> new MusterException(
                        ErrorCode.NOT_FOUND,
                        "There is no partition " + partition + " of resource " + resource
                                + "; 'muster resources list' shows the resources and their partitions."));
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
        if (labels.size() > MAX_TAGS || longest > MAX_NAME_CHARS) {
            throw refuse("Resource " + name + " specifies " + labels.size() + " " + what + ", the longest part has "
                    + longest + " characters; the limits are " + MAX_TAGS + " and " + MAX_NAME_CHARS + ".");
        }
    }

    /** The start of a text that cannot be trusted, safe to print. */
    private static String shown(String text) {
        String start = text.length() > SHOWN_CHARS ? text.substring(0, SHOWN_CHARS) + "…" : text;
        return start.replaceAll("\\p{C}", "?");
    }

    private static MusterException refuse(String message) {
        return new MusterException(ErrorCode.INVALID_ARGUMENT, message);
    }
}
