package io.muster.controller.placement.count;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class CircularSearchTest {
    @Test
    void takingAllMatchesCostsOnePass() {
        List<Integer> taken = new ArrayList<>();
        AtomicInteger tests = new AtomicInteger();
        CircularSearch search = new CircularSearch(IntStream.range(0, 100).toArray(), 95, value -> {
            tests.incrementAndGet();
            return value % 2 == 0 && !taken.contains(value);
        });

        for (int found = search.first(-1); found >= 0; found = search.first(-1)) {
            taken.add(found);
        }

        assertThat(taken).hasSize(50).startsWith(96, 98, 0, 2);
        assertThat(tests).hasValue(150);
    }

    @Test
    void anExceptionStaysAvailable() {
        CircularSearch search = new CircularSearch(new int[] {4, 5, 6}, 0, value -> value != 5);

        assertThat(search.first(4)).isEqualTo(6);
        assertThat(search.first(6)).isEqualTo(4);
    }
}
