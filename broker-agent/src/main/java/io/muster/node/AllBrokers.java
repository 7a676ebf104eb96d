package io.muster.node;

import io.muster.metadata.image.MetadataImage;
import java.util.function.Supplier;

/** An image with all brokers, for a task that needs it only for a while. */
public record AllBrokers(Supplier<MetadataImage> image, Runnable onClose) implements AutoCloseable {
    @Override
    public void close() {
        onClose.run();
    }
}
