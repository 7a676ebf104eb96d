package io.muster.testkit.sim.node;

import io.muster.controller.decide.Command;
import io.muster.controller.decide.Decision;
import io.muster.controller.decide.DecisionContext;
import io.muster.controller.decide.cluster.Bootstrap;
import io.muster.controller.decide.request.AdminChange;
import io.muster.controller.loop.DecisionMaker;
import io.muster.log.v1.FormatLevelRecord;
import io.muster.log.v1.Record;
import io.muster.metadata.image.Applied;
import io.muster.metadata.image.MetadataImage;
import io.muster.metadata.record.LogCodec;
import io.muster.testkit.sim.work.Circumstances;
import io.muster.testkit.sim.work.SimFeature;
import io.muster.testkit.sim.work.SimFeatures;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;

/** Makes the decisions of all controllers, and keeps the circumstances of each until it is committed. Not thread-safe. */
final class SimDecisions {
    private record Position(long term, long offset) {
        static Position of(Applied applied) {
            return new Position(applied.batch().getControllerEpoch(), applied.offset());
        }
    }

    private final DecisionMaker maker;
    private final SimFeatures features;
    private final Map<Position, Circumstances> uncommitted = new HashMap<>();
    /** For decisions during a fencing hold, the brokers whose heartbeats were not arriving promptly. */
    private final Map<Position, Set<Integer>> unsteady = new HashMap<>();

    /** The format level of a new log. */
    private int level;

    SimDecisions(DecisionMaker maker, SimFeatures features, int level) {
        this.maker = maker;
        this.features = features;
        this.level = level;
    }

    DecisionMaker of(SimVoter voter) {
        return new DecisionMaker() {
            @Override
            public <R> Decision<R> decide(Command<R> command, MetadataImage image, DecisionContext context) {
                Decision<R> decision = maker.decide(command, image, context);
                if (!decision.isEmpty()) {
                    features.useIf(decision.rest() != null, SimFeature.DECISIONS_IN_PIECES);
                    Position position = new Position(voter.unit().epoch(), image.nextOffset());
                    if (context.hold().isActive()) {
                        unsteady.put(position, voter.unsteadyBrokers());
                    }
                    uncommitted.put(
                            position,
                            new Circumstances(
                                    command instanceof AdminChange<?> admin
                                            ? admin.change().request()
                                            : null,
                                    voter.silentBrokers()));
                }
                return command instanceof Bootstrap ? atLevel(decision) : decision;
            }
        };
    }

    /** As if an earlier release had created the cluster. */
    private <R> Decision<R> atLevel(Decision<R> bootstrap) {
        List<Record> records = bootstrap.records().stream()
                .map(record -> record.hasFormatLevel()
                        ? Record.newBuilder()
                                .setFormatLevel(FormatLevelRecord.newBuilder().setLevel(level))
                                .build()
                        : record)
                .toList();
        return new Decision<>(bootstrap.cause(), records, bootstrap.reply());
    }

    boolean wasSilent(Applied applied, int broker) {
        return unsteady.getOrDefault(Position.of(applied), Set.of()).contains(broker);
    }

    Circumstances committed(Applied applied) {
        level = LogCodec.NEWEST_LEVEL; // only the first log of a run is that of an earlier release
        unsteady.remove(Position.of(applied));
        return Objects.requireNonNullElse(uncommitted.remove(Position.of(applied)), Circumstances.NONE);
    }
}
