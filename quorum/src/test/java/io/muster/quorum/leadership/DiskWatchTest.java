package io.muster.quorum.leadership;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;

class DiskWatchTest {
    private final DiskWatch watch = new DiskWatch(50, 20);

    @Test
    void anIdleDiskAndABusyOneAreNotBehind() {
        for (int now = 0; now < 1000; now++) {
            assertThat(watch.isBehind(7, 7, 7, now)).isFalse();
        }
        for (int now = 1000; now < 2000; now++) {
            assertThat(watch.isBehind(now, now + 30, now + 30, now)).isFalse();
        }
    }

    @Test
    void aDiskThatLeavesWaitingWhatTheOthersHaveIsBehindUntilItGoesOn() {
        for (int now = 0; now < 50; now++) {
            assertThat(watch.isBehind(7, 9, 9, now)).isFalse();
        }
        assertThat(watch.isBehind(7, 12, 9, 50)).isTrue();
        assertThat(watch.isBehind(12, 12, 12, 51)).isFalse();
    }

    @Test
    void aDiskThatFinishesEachWriteTooLateIsBehind() {
        boolean behind = false;
        for (int now = 0; now < 200; now++) {
            // each write takes 60
            behind |= watch.isBehind(now / 60 * 60, now, now, now);
        }
        assertThat(behind).isTrue();
    }

    @Test
    void whereTheOthersAreNoFurtherNobodyIsBehind() {
        for (int now = 0; now < 1000; now++) {
            assertThat(watch.isBehind(7, 9, 8, now)).isFalse();
        }
        assertThat(watch.isBehind(7, 9, 9, 1000)).isTrue();
    }

    @Test
    void aProcessThatStoodStillDoesNotBlameItsDisk() {
        assertThat(watch.isBehind(7, 9, 9, 0)).isFalse();
        assertThat(watch.isBehind(7, 9, 9, 5000)).isFalse();
        assertThat(watch.isBehind(9, 9, 9, 5001)).isFalse();
    }

    @Test
    void aMajorityOfTheOthersMustHaveIt() {
        var far = new Follower(2, 90, 0);
        var near = new Follower(3, 10, 0);
        assertThat(DiskHandover.onOtherDisks(List.of(), 1)).isEqualTo(-1);
        assertThat(DiskHandover.onOtherDisks(List.of(far), 2)).as("two voters").isEqualTo(-1);
        assertThat(DiskHandover.onOtherDisks(List.of(far, near), 2)).isEqualTo(10);
        assertThat(DiskHandover.onOtherDisks(List.of(far, near, far, near), 3)).isEqualTo(10);
        assertThat(DiskHandover.onOtherDisks(List.of(far, far, near, far), 3)).isEqualTo(90);
    }
}
