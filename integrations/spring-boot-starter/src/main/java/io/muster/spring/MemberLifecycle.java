package io.muster.spring;

import io.muster.Muster;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.context.ApplicationContext;
import org.springframework.context.ApplicationListener;
import org.springframework.context.SmartLifecycle;
import org.springframework.context.event.ContextClosedEvent;
import org.springframework.core.PriorityOrdered;

/**
 * Joins when the application context is ready, and hands the work over first when it closes, before any other listener or bean stops. The
 * default phase starts after the web server. {@link MemberCloser} ends the member after the server has drained. Thread-safe.
 */
final class MemberLifecycle implements SmartLifecycle, ApplicationListener<ContextClosedEvent>, PriorityOrdered {
    private final ApplicationContext context;
    private final ObjectProvider<Muster> members;
    private final MemberCloser closer;
    private final boolean joinsOnDemand;
    private volatile @Nullable Muster member;
    private volatile boolean stopped;

    /** @param joinsOnDemand see {@link JoinOnDemand} */
    MemberLifecycle(
            ApplicationContext context, ObjectProvider<Muster> members, MemberCloser closer, boolean joinsOnDemand) {
        this.joinsOnDemand = joinsOnDemand;
        this.context = context;
        this.closer = closer;
        this.members = members;
    }

    @Override
    public void start() {
        if (stopped) {
            throw new IllegalStateException(
                    "This application has left its Muster cluster. Start a new application context to join again.");
        }
        if (!joinsOnDemand) {
            manage(members.getObject());
        }
    }

    /** The starter has created the member. */
    void created(Muster joined) {
        if (joinsOnDemand) {
            manage(joined);
        }
    }

    /** True until an application that joins on demand asks for its member. */
    boolean awaitsDemand() {
        return joinsOnDemand && member == null && !stopped;
    }

    private void manage(Muster joined) {
        member = joined;
        closer.closeLater(joined);
        // Muster's own threads are daemons, and not every application has a web server that keeps the process alive.
        new Thread(() -> awaitExit(joined), "muster-keep-alive").start();
    }

    private static void awaitExit(Muster joined) {
        try {
            joined.awaitExit();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt(); // whoever interrupts this thread wants the process to end
        }
    }

    /** Spring's schedulers and executors stop at this event, and a child context passes its own on to its parent. */
    @Override
    public void onApplicationEvent(ContextClosedEvent event) {
        if (context.equals(event.getApplicationContext())) {
            stop();
        }
    }

    @Override
    public boolean supportsAsyncExecution() {
        return false;
    }

    @Override
    public int getOrder() {
        return HIGHEST_PRECEDENCE;
    }

    /** Blocks, so that Spring's phase timeout, which limits only asynchronous stops, cannot close the application's beans during a leave. */
    @Override
    public void stop() {
        Muster leaving = member;
        if (leaving != null) {
            stopped = true;
            leaving.handOver();
            member = null;
        }
    }

    @Override
    public boolean isRunning() {
        return member != null;
    }

    /** Spring 7 pauses cached test contexts, and a member that has left cannot return. Spring 6 has no such method to override. */
    @SuppressWarnings("unused")
    public boolean isPauseable() {
        return false;
    }

    /** The member, between {@link #start} and the end of {@link #stop}. */
    Optional<Muster> member() {
        return Optional.ofNullable(member);
    }
}
