package io.muster.testkit.cluster;

import java.util.List;
import java.util.stream.Collectors;

/** Lists things in a message. Stateless. */
final class Names {
    private static final int NAMED_MAX = 20;

    private Names() {}

    /** "orders/0, orders/1"; "nothing" if there is none; only the first ones if there are many. */
    static String of(List<?> things) {
        if (things.isEmpty()) {
            return "nothing";
        }
        int more = things.size() - NAMED_MAX;
        return things.stream().limit(NAMED_MAX).map(String::valueOf).collect(Collectors.joining(", "))
                + (more > 0 ? " and " + more + " more" : "");
    }
}
