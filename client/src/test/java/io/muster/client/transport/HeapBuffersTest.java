package io.muster.client.transport;

import static org.assertj.core.api.Assertions.assertThat;

import io.muster.shaded.io.netty.buffer.ByteBuf;
import io.muster.shaded.io.netty.channel.embedded.EmbeddedChannel;
import java.util.Random;
import org.junit.jupiter.api.Test;

class HeapBuffersTest {
    @Test
    void whatAConnectionReadsLeavesDirectMemoryAtOnce() {
        EmbeddedChannel connection = HeapBuffers.readingToHeap(new EmbeddedChannel());
        ByteBuf read = HeapBuffers.ALLOCATOR.directBuffer().writeLong(42);

        connection.writeInbound(read);

        ByteBuf passed = connection.readInbound();
        assertThat(passed.isDirect()).isFalse();
        assertThat(passed.readLong()).isEqualTo(42);
        assertThat(read.refCnt()).isZero();
        assertThat(HeapBuffers.ALLOCATOR.buffer().isDirect()).isFalse();
    }

    @Test
    void burstsOfMessagesOfManySizesLeaveLittleDirectMemoryBehind() {
        HeapBuffers.Allocator allocator = new HeapBuffers.Allocator();
        Random random = new Random(1);

        for (int burst = 0; burst < 200; burst++) {
            random.ints(20, 4, 17)
                    .mapToObj(bits -> allocator.directBuffer(1 + random.nextInt(1 << bits)))
                    .toList()
                    .forEach(ByteBuf::release);
        }

        assertThat(allocator.metric().usedDirectMemory()).isLessThanOrEqualTo(512 << 10);
    }
}
