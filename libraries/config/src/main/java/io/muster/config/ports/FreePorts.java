package io.muster.config.ports;

import java.util.ArrayDeque;
import java.util.Deque;
import java.util.random.RandomGenerator;

/**
 * Hands out single loopback ports from {@link PortBlock}s that this process has reserved. No other instance, in this or any other
 * process, returns the same port while its node is starting or down. Thread-safe.
 */
public final class FreePorts {
    /** About a thousand ports stay reserved; beyond that the oldest block is released. */
    private static final int BLOCKS_MAX = 32;

    private static final Deque<PortBlock> RESERVED = new ArrayDeque<>();

    /** Ports taken from the newest block; guarded by {@link #RESERVED}. */
    private static int taken = PortBlock.SIZE;

    private final RandomGenerator random;

    /** @param random chooses where the search for a free block starts */
    public FreePorts(RandomGenerator random) {
        this.random = random;
    }

    /** @throws io.muster.error.MusterException FAILED_PRECONDITION if none is found */
    public int next() {
        synchronized (RESERVED) {
            while (true) {
                if (taken == PortBlock.SIZE) {
                    reserveBlock();
                }
                int port = RESERVED.getLast().port(++taken);
                if (PortBlock.isFree(port)) { // other programs do not respect the reservation
                    return port;
                }
            }
        }
    }

    private void reserveBlock() {
        RESERVED.addLast(PortBlock.claim(random));
        taken = 0;
        if (RESERVED.size() > BLOCKS_MAX) {
            RESERVED.removeFirst().close();
        }
    }
}
