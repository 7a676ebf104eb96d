package io.muster.testkit.sim.node;

import io.muster.config.BrokerKeys;
import io.muster.config.ControllerKeys;
import io.muster.config.Settings;
import io.muster.controller.runtime.ControllerSettings;
import io.muster.metadata.image.broker.CodeTags;
import io.muster.metadata.image.broker.HandledResources;
import io.muster.metadata.record.LogCodec;
import io.muster.testkit.sim.work.SimFeature;
import io.muster.testkit.sim.work.SimFeatures;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** The configuration of the nodes of one cluster. */
public final class SimSettings {
    /** If tags are enabled, three of four brokers have these. */
    public static final Map<String, String> TAGS = Map.of("disk", "ssd");

    /** The end of the name of a version that does not handle the resource "single". */
    public static final String WITHOUT_SINGLE = "-without-single";

    /** The optional singletons. Each version has the code of one, so a deploy removes one and adds the other. */
    public static final List<String> JOBS = List.of("even-job", "odd-job");

    /** The names that only an entry makes a broker eligible for. */
    public static final List<String> ELECTIONS = List.of("primary", "compactor");

    /** The format level of the previous release, at which a cluster stays until it is finalized. */
    public static final int PREVIOUS_LEVEL = 9;

    private final ClusterShape shape;
    private final Settings common;

    /** @param isGenerated the application is the simulator's own, which copes with suspensions and with any declared timeout */
    SimSettings(ClusterShape shape, boolean isGenerated) {
        this.shape = shape;
        this.common = (isGenerated ? declarations(shape.seed()) : Settings.DEFAULTS)
                .with(ControllerKeys.REPLACEMENT_DELAY_MS, shape.replacementDelayMs())
                .with(BrokerKeys.LOAD_INTERVAL_MS, 2000L)
                .with(BrokerKeys.LEASE_GRACE_MS, isGenerated && shape.seed() % 3 == 0 ? 12_000L : 0L)
                // Short waits, so that those after the last fault end while the cluster converges.
                .with(ControllerKeys.FLAP_WAIT_MS, 1000L)
                .with(ControllerKeys.FLAP_WAIT_MAX_MS, 8000L);
    }

    /** Most seeds declare short timeouts, which keeps their runs short. A low concurrency makes small clusters pace their hand-overs. */
    private static Settings declarations(long seed) {
        Settings paced = Settings.DEFAULTS.with(BrokerKeys.LEAD_CONCURRENCY, seed % 5 == 0 ? 2 : 16);
        paced = seed % 7 == 3 ? paced.with(ControllerKeys.MOVES_PER_BROKER_MAX, 4) : paced;
        return seed % 11 == 0
                ? paced
                : paced.with(BrokerKeys.LEAD_TIMEOUT_MS, 25_000L).with(BrokerKeys.PREPARE_TIMEOUT_MS, 45_000L);
    }

    public String clusterId() {
        return "sim-" + shape.seed();
    }

    /** The configuration of all nodes that were not given another one. */
    public Settings common() {
        return common;
    }

    /** The configuration of one broker. */
    Settings broker(int id, String version, SimFeatures features) {
        Settings settings =
                features.has(SimFeature.RACKS) ? common.with(BrokerKeys.RACK, "rack-" + rackOf(id)) : common;
        Map<String, String> tags = new HashMap<>(hasTags(id, features) ? TAGS : Map.of());
        if (features.has(SimFeature.OPTIONAL_SINGLETONS)
                && workload(id, version, features).equals(HandledResources.ALL)) {
            tags.putAll(CodeTags.of(JOBS.get(version.matches(".*[13579]") ? 1 : 0)));
        }
        return tags.isEmpty() ? settings : settings.with(BrokerKeys.TAGS, tags);
    }

    /** The elections of a run. The processes without the code of one optional singleton enter its name too. */
    public static List<String> elections(SimFeatures features) {
        if (!features.has(SimFeature.ELECTIONS)) {
            return List.of();
        }
        return features.has(SimFeature.OPTIONAL_SINGLETONS)
                ? Stream.concat(ELECTIONS.stream(), Stream.of(JOBS.get(0))).toList()
                : ELECTIONS;
    }

    /** True if the broker has the {@link #TAGS}. */
    public static boolean hasTags(int id, SimFeatures features) {
        return features.has(SimFeature.TAGS) && id % 4 != 3;
    }

    /** The brokers without the tags run no application, or one that handles only some resources. */
    public HandledResources workload(int id, String version, SimFeatures features) {
        if (features.has(SimFeature.HANDLED_RESOURCES) && id % 4 == 3) {
            return shape.seed() % 2 == 0 ? HandledResources.NONE : resources(Stream.of("base", "data"), 1);
        }
        return version.endsWith(WITHOUT_SINGLE)
                ? resources(Stream.of("base", "data", "log", "over-quota", "mistake"), 2)
                : HandledResources.ALL;
    }

    /** With so many halves of the resources that the operator creates. */
    private static HandledResources resources(Stream<String> fixed, int halves) {
        Stream<String> created =
                IntStream.range(0, 6 * halves).boxed().flatMap(i -> Stream.of("res-" + i, "beside-" + i / 2));
        return HandledResources.only(Stream.concat(fixed, created).collect(Collectors.toSet()));
    }

    /** There are two or three racks, whether or not the brokers declare them. */
    public int rackOf(int node) {
        return node % (2 + shape.brokers() % 2);
    }

    /** The format level at which the cluster is created. */
    int firstLevel(SimFeatures features) {
        return features.has(SimFeature.UNFINALIZED) ? PREVIOUS_LEVEL : LogCodec.NEWEST_LEVEL;
    }

    /** A configuration with a shorter or longer session timeout and a matching lease. */
    public Settings differing(boolean shorter) {
        return shorter
                ? common.with(BrokerKeys.HEARTBEAT_INTERVAL_MS, 200L)
                        .with(BrokerKeys.RPC_TIMEOUT_MS, 300L)
                        .with(BrokerKeys.LEASE_MS, 900L)
                        .with(BrokerKeys.SESSION_TIMEOUT_MS, 1500L)
                : common.with(BrokerKeys.SESSION_TIMEOUT_MS, 9000L);
    }

    /** What the controller of a node with this configuration is told. */
    ControllerSettings controller(Settings settings) {
        return ControllerSettings.of(settings).withBytesPerPieceMax(shape.bytesPerPiece());
    }
}
