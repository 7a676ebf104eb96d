package io.muster.quorum.engine;

import static io.muster.quorum.wire.RatisReflection.field;
import static io.muster.quorum.wire.RatisReflection.part;
import static io.muster.quorum.wire.RatisReflection.write;

import java.lang.reflect.Field;
import java.nio.ByteBuffer;
import org.apache.ratis.server.RaftServer;

/**
 * The direct buffer of Ratis's log worker, 4 MiB. Ratis frees it through Netty, which needs {@code sun.misc.Unsafe} for that. Otherwise
 * only the garbage collector can free it, and the JDK runs the collector before it refuses direct memory. So a closed voter must not
 * refer to the buffer: the application and pending timers may still refer to the voter.
 */
public final class WriteBuffer {
    private final Object worker;
    private final Field buffer;
    private final Field openSegment;

    /** @param division a started one */
    WriteBuffer(RaftServer.Division division) {
        this.worker = part(division.getRaftLog(), "fileLogWorker");
        this.buffer = field(worker.getClass(), "writeBuffer");
        this.openSegment = field(worker.getClass(), "out");
    }

    /** Must be called only when the division has closed, and thus the worker has ended. */
    void release() {
        write(openSegment, worker, null);
        write(buffer, worker, ByteBuffer.allocate(0));
    }

    /**
     * Leaves the buffer to {@link #release}. The builds of the distribution and of {@code muster-embedded} link Ratis to this method instead
     * of Netty 4.2's, which throws unless a JVM flag allows {@code Unsafe}. That would end the close of the log halfway.
     */
    public static void freeDirectBuffer(ByteBuffer unused) {}
}
