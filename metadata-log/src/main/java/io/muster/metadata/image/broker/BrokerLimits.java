package io.muster.metadata.image.broker;

import io.muster.metadata.image.resource.Reserved;
import io.muster.rpc.v1.Registration;
import java.nio.charset.StandardCharsets;
import java.util.Collection;
import java.util.Map;
import java.util.stream.Stream;

/**
 * Limits for the data in a registration. Checked when a broker reads its config, and by the controller that registers
 * it.
 */
public final class BrokerLimits {
    /** Largest capacity: ten thousand shares. */
    public static final int CAPACITY_MAX = 1_000_000;
    /** Most bytes of a registration with its tags and endpoints, but without its {@linkplain #namesBytes names}. */
    public static final int REGISTRATION_BYTES_MAX = 16_384;
    /** Most {@linkplain #namesBytes bytes of names}: enough for 1,000 singletons with the longest names. */
    public static final int NAMES_BYTES_MAX = 512 << 10;

    /** Most elections that one process takes part in at a time. */
    public static final int ENTRIES_MAX = 256;

    /** Most characters of the version of an application. */
    public static final int VERSION_CHARS_MAX = 249;

    /** Upper bound of what the encoding adds to a text. */
    private static final int FRAMING_BYTES = 6;

    private BrokerLimits() {}

    /** The size of a registration without its {@linkplain #namesBytes names}, which {@link #REGISTRATION_BYTES_MAX} limits. */
    public static int registrationBytes(Registration registration) {
        return registration.toBuilder()
                .clearWorkload()
                .clearTags()
                .putAllTags(CodeTags.others(registration.getTagsMap()))
                .build()
                .getSerializedSize();
    }

    /** The bytes that a registration needs for the handled resources, and for the {@link CodeTags} among its tags. */
    public static long namesBytes(Collection<String> resources, Map<String, String> tags) {
        Stream<String> ofTags = tags.entrySet().stream()
                .filter(tag -> Reserved.isCodeTag(tag.getKey()))
                .flatMap(tag -> Stream.of(tag.getKey(), tag.getValue()));
        return Stream.concat(resources.stream(), ofTags)
                .mapToLong(text -> FRAMING_BYTES + text.getBytes(StandardCharsets.UTF_8).length)
                .sum();
    }
}
