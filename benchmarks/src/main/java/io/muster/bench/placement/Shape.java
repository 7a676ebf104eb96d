package io.muster.bench.placement;

import io.muster.log.v1.StateKind;

/**
 * What a cluster is like before something happens to it.
 *
 * @param layout its racks
 * @param resources among how many resources its partitions are divided
 * @param state whether the partitions have data that only their replicas have
 */
record Shape(Layout layout, int resources, StateKind state) {
    /** What every scenario is played on. */
    static final Shape USUAL = new Shape(Layout.THREE, 1, StateKind.STATE_DURABLE);

    static Shape of(Layout layout) {
        return new Shape(layout, USUAL.resources, USUAL.state);
    }

    static Shape of(int resources) {
        return new Shape(USUAL.layout, resources, USUAL.state);
    }

    static Shape withoutState() {
        return new Shape(USUAL.layout, USUAL.resources, StateKind.STATE_NONE);
    }

    /** What is unusual about it, to follow the name of a scenario. */
    String title() {
        return (layout == USUAL.layout ? "" : ", " + layout.title())
                + (resources == USUAL.resources ? "" : ", " + resources + " resources")
                + (state == USUAL.state ? "" : ", stateless work");
    }
}
