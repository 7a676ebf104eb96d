package io.muster.node.http;

import io.muster.shaded.io.netty.channel.Channel;
import io.muster.shaded.io.netty.handler.codec.http.HttpRequest;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/** Pages beside metrics, routes and health. Called on the endpoint's event loop; must not block. */
public interface Site {
    /** Has no pages. */
    Site NONE = (request, channel) -> Optional.empty();

    /**
     * The answer to a request; empty if the request is not for this site. The site either completes it, or writes a stream to {@code channel}
     * and closes that itself.
     */
    Optional<CompletableFuture<HttpReply>> answer(HttpRequest request, Channel channel);
}
