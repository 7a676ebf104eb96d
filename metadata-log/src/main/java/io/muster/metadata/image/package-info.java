/**
 * The image: the immutable state that results from replaying the log.
 *
 * <p>{@link io.muster.metadata.image.MetadataImage#apply} is the only way to change the state, on the controller and on
 * every follower. Pure: depends on the log schema and persistent collections; knows no Ratis, gRPC, HTTP, thread or
 * clock. The subpackages contain broker state, resource definitions and per-broker excerpts.
 */
@NullMarked
package io.muster.metadata.image;

import org.jspecify.annotations.NullMarked;
