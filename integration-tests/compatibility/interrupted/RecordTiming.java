package io.muster.controller.decide.cluster;

import io.muster.controller.decide.Command;
import io.muster.controller.decide.Decision;
import io.muster.controller.decide.DecisionContext;
import io.muster.log.v1.LeaseTermsRecord;
import io.muster.metadata.image.MetadataImage;
import java.util.OptionalLong;

/** A crash point. It replaces the class of 0.5.0, and halts the JVM between the batch of a finalize and that of the lease terms. */
public record RecordTiming(long sessionTimeoutMs, LeaseTermsRecord terms, OptionalLong settled) implements Command<Boolean> {
    public boolean isDue(MetadataImage image) {
        return image.formatLevel() == 8;
    }

    public static long version(MetadataImage image) {
        return 0;
    }

    @Override
    public Decision<Boolean> decide(MetadataImage image, DecisionContext context) {
        Runtime.getRuntime().halt(0);
        throw new AssertionError();
    }
}
