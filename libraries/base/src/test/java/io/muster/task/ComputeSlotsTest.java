package io.muster.task;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;

class ComputeSlotsTest {
    private final AtomicLong nowNs = new AtomicLong();
    private final ComputeSlots slots = new ComputeSlots(2, nowNs::get);
    private final List<String> granted = new ArrayList<>();

    private ComputeSlots.Slot requested(String name) {
        ComputeSlots.Slot slot = slots.slot(() -> granted.add(name));
        slot.tryAcquire();
        return slot;
    }

    @Test
    void slotsAreGrantedInOrderOfArrival() {
        ComputeSlots.Slot a = requested("a");
        ComputeSlots.Slot b = requested("b");
        ComputeSlots.Slot c = requested("c");
        ComputeSlots.Slot d = requested("d");
        assertThat(d.tryAcquire()).isFalse();
        assertThat(c.tryAcquire()).isFalse();

        a.release();
        assertThat(a.tryAcquire()).isFalse();
        b.release();

        assertThat(granted).containsExactly("a", "b", "c", "d");
        assertThat(d.tryAcquire()).isTrue();
    }

    @Test
    void aSlotCountsOnceHoweverOftenItIsAcquiredOrReleased() {
        requested("a");
        ComputeSlots.Slot b = requested("b");
        assertThat(b.tryAcquire()).isTrue();
        requested("c");
        requested("d");

        b.release();
        b.release();

        assertThat(granted).containsExactly("a", "b", "c");
    }

    @Test
    void aWithdrawnRequestIsNotGranted() {
        ComputeSlots.Slot a = requested("a");
        requested("b");
        requested("c").release();
        requested("d");

        a.release();

        assertThat(granted).containsExactly("a", "b", "d");
    }

    @Test
    void holdersThatBlockDoNotStopTheOthers() {
        ComputeSlots.Slot a = requested("a");
        requested("b");
        ComputeSlots.Slot c = requested("c");
        requested("d");
        requested("e");

        nowNs.addAndGet(ComputeSlots.EXPIRY.toNanos() + 1);
        assertThat(c.tryAcquire()).isTrue();
        a.release();

        assertThat(granted).containsExactly("a", "b", "c", "d");
    }
}
