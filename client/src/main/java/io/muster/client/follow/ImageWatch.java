package io.muster.client.follow;

import io.muster.metadata.image.Applied;
import io.muster.metadata.image.MetadataImage;
import io.muster.routes.RoutesWatch;
import java.util.List;

/** What a {@link RouteBoard} tells the thread of a listener. No method blocks. */
interface ImageWatch extends RoutesWatch {
    void start();

    /** A newer image is known, after these batches. */
    void applied(MetadataImage image, List<Applied> batches);

    /** A newer image is known, and not what has changed in it. */
    void replaced(MetadataImage image);
}
