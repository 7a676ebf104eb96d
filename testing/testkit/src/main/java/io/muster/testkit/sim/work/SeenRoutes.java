package io.muster.testkit.sim.work;

import io.muster.client.follow.RouteBoard;
import io.muster.metadata.image.MetadataImage;
import io.muster.routes.Routes;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

/** The routes as a member sees them: now and then a moment old, as they are while a change is on its way. Not thread-safe. */
final class SeenRoutes implements Supplier<Routes> {
    private static final long AGE_NS_MAX = TimeUnit.MILLISECONDS.toNanos(100);

    private final Supplier<MetadataImage> image;
    private final LongSupplier nanoClock;
    private Routes seen = RouteBoard.routesOf(MetadataImage.EMPTY);
    private long seenNs;

    SeenRoutes(Supplier<MetadataImage> image, LongSupplier nanoClock) {
        this.image = image;
        this.nanoClock = nanoClock;
    }

    @Override
    public Routes get() {
        long nowNs = nanoClock.getAsLong();
        if (seen.offset() == 0 || nowNs - seenNs > AGE_NS_MAX) {
            seen = RouteBoard.routesOf(image.get());
            seenNs = nowNs;
        }
        return seen;
    }
}
