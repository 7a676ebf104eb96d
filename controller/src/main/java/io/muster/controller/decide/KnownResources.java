package io.muster.controller.decide;

import io.muster.error.ErrorCode;
import io.muster.error.MusterException;
import io.muster.metadata.image.MetadataImage;
import io.muster.metadata.image.PartitionState;
import io.muster.metadata.image.resource.Resource;
import java.util.regex.Pattern;

/** Looks up the resource or partition that a request names. Stateless. */
public final class KnownResources {
    public static final int MAX_NAME_CHARS = 249;
    private static final int SHOWN_CHARS = 40;
    private static final Pattern NAME = Pattern.compile("[a-zA-Z0-9._-]+");

    private KnownResources() {}

    public static void checkName(String name) {
        if (name.isEmpty()) {
            throw new MusterException(
                    ErrorCode.INVALID_ARGUMENT,
                    "A resource needs a name: 1 to " + MAX_NAME_CHARS
                            + " letters, digits, dots, underscores or dashes.");
        }
        if (name.length() > MAX_NAME_CHARS) {
            throw new MusterException(
                    ErrorCode.INVALID_ARGUMENT,
                    "The resource name that starts with '" + shown(name) + "' has " + name.length()
                            + " characters and the limit is " + MAX_NAME_CHARS + "; choose a shorter one.");
        }
        if (!NAME.matcher(name).matches()) {
            throw new MusterException(
                    ErrorCode.INVALID_ARGUMENT,
                    "The resource name '" + shown(name)
                            + "' is invalid: only letters a-z and A-Z, digits, dots, underscores and dashes are allowed.");
        }
        if (name.equals(".") || name.equals("..")) {
            throw new MusterException(
                    ErrorCode.INVALID_ARGUMENT,
                    "The resource name '" + name
                            + "' is invalid: it is a reserved directory name; choose another one.");
        }
    }

    /** The start of a text that cannot be trusted, safe to print. */
    private static String shown(String text) {
        String start = text.length() > SHOWN_CHARS ? text.substring(0, SHOWN_CHARS) + "…" : text;
        return start.replaceAll("\\p{C}", "?");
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
     * A partition that an operator names.
     *
     * @throws MusterException NOT_FOUND with what to do
     */
    public static PartitionState partition(MetadataImage image, String resource, int partition) {
        return partition(image, resource(image, resource), partition);
    }

    /** @throws MusterException NOT_FOUND if the resource has no partition of this number */
    public static PartitionState partition(MetadataImage image, Resource resource, int partition) {
        return image.partition(resource.id(), partition)
                .orElseThrow(() -> new MusterException(
                        ErrorCode.NOT_FOUND,
                        "There is no partition " + resource.name() + "/" + partition + "; " + resource.name()
                                + " has partitions 0 to " + (resource.partitions() - 1) + "."));
    }
}
