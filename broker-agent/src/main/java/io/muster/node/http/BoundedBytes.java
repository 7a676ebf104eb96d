package io.muster.node.http;

import io.muster.shaded.io.netty.buffer.ByteBuf;
import io.muster.shaded.io.netty.buffer.Unpooled;
import java.io.ByteArrayOutputStream;

/** Collects a page, up to a size. Thread-safe. */
final class BoundedBytes extends ByteArrayOutputStream {
    private final int most;

    BoundedBytes(int most) {
        this.most = most;
    }

    /** @throws IllegalStateException if the page becomes too large */
    @Override
    public synchronized void write(int b) {
        check(1);
        super.write(b);
    }

    /** @throws IllegalStateException if the page becomes too large */
    @Override
    public synchronized void write(byte[] bytes, int from, int length) {
        check(length);
        super.write(bytes, from, length);
    }

    /** The page, which connections share. */
    synchronized ByteBuf toBuffer() {
        return Unpooled.buffer(Math.max(1, count)).writeBytes(buf, 0, count);
    }

    private void check(int more) {
        if (count + more > most) {
            throw new IllegalStateException("the page is larger than " + most + " bytes");
        }
    }
}
