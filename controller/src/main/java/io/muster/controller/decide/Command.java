package io.muster.controller.decide;

import io.muster.metadata.image.MetadataImage;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * Something the controller may be asked to decide. A pure function: same image, same context, same decision.
 *
 * <p>A decision may be larger than a log entry, for as many partitions may be concerned as there are. Then it is made in pieces:
 * each is a batch of its own and leaves {@link Decision#rest()} to the next. Other decisions may come in between. Between two pieces
 * the image keeps every invariant and shows what is left to do, so that whoever is the controller then goes on without any memory: a
 * broker that is FENCING has work that is still to be taken from it, a partition without a leader is still to be granted, one that is
 * releasing is still to be granted on, a resource with fewer or more partitions than planned is still to be created or deleted.
 *
 * <p>After a failover, a duty or a repeated report resumes most decisions. These need more:
 *
 * <ul>
 *   <li>A fence: the next controller does not know whether the lease had expired, so it waits for that again.
 *   <li>An operator's fence: the reply is stored with the last piece, and a retry with the same request id waits for it.
 *   <li>The replacement of a broker's process: the old one stays fenced, and the next registration of the new one continues.
 * </ul>
 *
 * @param <R> what the asker gets when the decision is committed
 */
public interface Command<R> {
    /** Labels metrics and logs: {@code fence-broker} for {@code FenceBroker}. So a released command keeps its class name. */
    default String name() {
        return CommandNames.BY_CLASS.get(getClass());
    }

    /** True for what is asked in large numbers and is not urgent: it waits while the brokers are busy with what was decided before. */
    default boolean canWait() {
        return false;
    }

    /** True for what gives the brokers new partitions. Nothing waits for it, so it backs off further than other work. */
    default boolean addsLoad() {
        return false;
    }

    /**
     * True for what clients request in bulk. It waits while an entry is in flight and joins the next one, because an entry costs the quorum
     * far more than a batch. Any other command takes it along at once.
     */
    default boolean awaitsNextEntry() {
        return false;
    }

    /**
     * Decides against {@code image}.
     *
     * @throws io.muster.error.MusterException if the request is refused; nothing changes (invariant 11)
     */
    Decision<R> decide(MetadataImage image, DecisionContext context);

    /** As {@link #decide(MetadataImage, DecisionContext)} at this time on the cluster's clock. */
    default Decision<R> decide(MetadataImage image, long clockMs) {
        return decide(image, DecisionContext.at(clockMs));
    }

    /** Decides all pieces without a log, and returns the reply. {@code apply} must advance {@code image} by each piece that is not empty. */
    default R decideAll(Supplier<MetadataImage> image, DecisionContext context, Consumer<Decision<R>> apply) {
        Command<R> rest = this;
        while (true) {
            Decision<R> decision = rest.decide(image.get(), context);
            R reply = decision.reply().apply(image.get().nextOffset());
            apply.accept(decision);
            rest = decision.rest();
            if (rest == null) {
                return reply;
            }
        }
    }
}
