package io.muster.client.transport;

import io.muster.shaded.io.netty.channel.Channel;
import io.muster.shaded.io.netty.channel.EventLoop;
import io.muster.shaded.io.netty.channel.EventLoopGroup;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * The event loops for one kind of connection. A busy host shares its processors equally among threads, so there is one loop for as many connections as
 * such a share can serve. More loops would each wake for fewer messages. Thread-safe.
 */
public final class ScaledLoops {
    /** With more lease loops, the sessions of a thousand brokers get too small a share of a saturated controller. */
    private static final int LOOPS_MAX = 6;

    /** One of the loops. */
    public record Loop(EventLoop events, AtomicInteger connections) {
        /** Counts a connection until it closes. */
        public <C extends Channel> C count(C connection) {
            connections.incrementAndGet();
            connection.closeFuture().addListener(_ -> connections.decrementAndGet());
            return connection;
        }
    }

    private final int connectionsPerLoop;
    private final Supplier<EventLoopGroup> newLoop;
    private final List<Loop> loops = new CopyOnWriteArrayList<>();

    /** @param newLoop makes a group of one further loop */
    ScaledLoops(int connectionsPerLoop, EventLoopGroup first, Supplier<EventLoopGroup> newLoop) {
        this.connectionsPerLoop = connectionsPerLoop;
        this.newLoop = newLoop;
        first.forEach(loop -> loops.add(new Loop((EventLoop) loop, new AtomicInteger())));
    }

    /** The loop for the next connection. */
    public synchronized Loop next() {
        Loop least = loops.stream()
                .min(Comparator.comparingInt(loop -> loop.connections().get()))
                .orElseThrow();
        boolean mayAdd = loops.size() < LOOPS_MAX && !least.events().isShuttingDown();
        return mayAdd && least.connections().get() >= connectionsPerLoop ? add() : least;
    }

    private Loop add() {
        loops.add(new Loop(newLoop.get().next(), new AtomicInteger()));
        return loops.getLast();
    }

    Stream<EventLoop> all() {
        return loops.stream().map(Loop::events);
    }
}
