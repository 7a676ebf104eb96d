/** Streams committed metadata to brokers and clients. */
@NullMarked
package io.muster.controller.rpc.feed;

import org.jspecify.annotations.NullMarked;
