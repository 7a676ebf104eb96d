package io.muster.it.history;

import io.muster.metadata.image.MetadataImage;
import java.util.function.Function;

/**
 * An answered read.
 *
 * @param what for people
 * @param invokedNanos just before the request
 * @param strict whether it had to include every change that was acknowledged before {@code invokedNanos}
 * @param offset the next offset of the image that answered
 * @param answer the relevant part of the reply
 * @param expected computes the same from an image
 */
public record Read(
        String what,
        long invokedNanos,
        boolean strict,
        long offset,
        String answer,
        Function<MetadataImage, String> expected) {}
