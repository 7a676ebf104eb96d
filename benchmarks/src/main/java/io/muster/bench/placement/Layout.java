package io.muster.bench.placement;

/** How the brokers of a cluster are spread over racks. */
enum Layout {
    THREE("3 racks"),
    /** With 40, 20, 20, 10 and 10 of a hundred brokers, every fourth broker with twice the capacity. */
    UNEVEN("uneven racks");

    private static final int[] UNEQUAL = {0, 0, 0, 0, 1, 1, 2, 2, 3, 4};

    private final String title;

    Layout(String title) {
        this.title = title;
    }

    String title() {
        return title;
    }

    Member member(int id) {
        int rack = this == UNEVEN ? UNEQUAL[id % UNEQUAL.length] : id % 3;
        return new Member(id, "rack-" + rack, this == UNEVEN && id % 4 == 0 ? 200 : 100);
    }
}
