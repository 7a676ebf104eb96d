package io.muster.controller.loop;

import io.muster.controller.decide.Command;
import io.muster.controller.decide.Decision;
import io.muster.controller.decide.DecisionContext;
import io.muster.metadata.image.MetadataImage;

/** Has commands decided; a place where a test may break what comes of it. */
public interface DecisionMaker {
    /** Changes nothing about it. */
    DecisionMaker HONEST = new DecisionMaker() {
        @Override
        public <R> Decision<R> decide(Command<R> command, MetadataImage image, DecisionContext context) {
            return command.decide(image, context);
        }
    };

    /** As {@link Command#decide(MetadataImage, DecisionContext)} of {@code command}. */
    <R> Decision<R> decide(Command<R> command, MetadataImage image, DecisionContext context);

    /** True while the later pieces of decisions must wait, as they may at any time for {@link PiecePace}. */
    default boolean delaysRests() {
        return false;
    }
}
