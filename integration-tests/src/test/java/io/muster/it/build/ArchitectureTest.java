package io.muster.it.build;

import static com.tngtech.archunit.core.domain.JavaClass.Predicates.resideInAPackage;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.resideInAnyPackage;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.resideOutsideOfPackage;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;
import static com.tngtech.archunit.library.Architectures.layeredArchitecture;
import static com.tngtech.archunit.library.dependencies.SlicesRuleDefinition.slices;

import com.tngtech.archunit.base.DescribedPredicate;
import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.importer.ImportOption;
import com.tngtech.archunit.core.importer.Location;
import com.tngtech.archunit.junit.AnalyzeClasses;
import com.tngtech.archunit.junit.ArchTag;
import com.tngtech.archunit.junit.ArchTest;
import com.tngtech.archunit.lang.ArchRule;
import com.tngtech.archunit.library.dependencies.SliceAssignment;
import com.tngtech.archunit.library.dependencies.SliceIdentifier;
import io.grpc.ManagedChannelBuilder;
import io.muster.controller.placement.rules.BrokerIndex;
import io.muster.metadata.image.PartitionEdit;
import java.time.Clock;
import java.time.Instant;
import java.util.concurrent.CompletionStage;

/** Which package knows what, in all modules: each rule is stated here and nowhere else. */
@AnalyzeClasses(
        packages = "io.muster",
        importOptions = {ArchitectureTest.NoTests.class, ArchitectureTest.NotGenerated.class})
@ArchTag("gate")
class ArchitectureTest {
    /** Main classes only, wherever the build puts the tests. */
    static final class NoTests implements ImportOption {
        @Override
        public boolean includes(Location location) {
            return new DoNotIncludeTests().includes(location)
                    && !location.contains("/test/")
                    // other projects' classes under names of ours
                    && !location.contains("io/muster/shaded/");
        }
    }

    /** The protobuf classes are most of the bytecode, and no rule restricts them. */
    static final class NotGenerated implements ImportOption {
        @Override
        public boolean includes(Location location) {
            return !location.contains("io/muster/log/v1/") && !location.contains("io/muster/rpc/v1/");
        }
    }

    /** Rooms where time and randomness are parameters and nothing blocks. */
    private static final String[] PURE = {
        "io.muster.metadata.image..",
        "io.muster.metadata.record",
        "io.muster.metadata.log",
        "io.muster.metadata.log.memory",
        "io.muster.quorum",
        "io.muster.controller.placement..",
        "io.muster.controller.decide..",
        "io.muster.controller.confirm..",
        "io.muster.controller.liveness..",
        "io.muster.controller.observed..",
        "io.muster.controller.duties..",
        "io.muster.controller.loop..",
        "io.muster.controller.session..",
        "io.muster.controller.submit..",
        "io.muster.agent.core.."
    };

    private static final DescribedPredicate<JavaClass> ARE_PURE = resideInAnyPackage(PURE)
            .or(
                    DescribedPredicate.describe(
                            "what judges voters and disks",
                            c -> c.getName()
                                    .matches(
                                            "io\\.muster\\.quorum\\.(admission\\.(StartDecision|StartMessages|StartingVoter|Peers|PeerLog|VoterClaim)|leadership\\.DiskWatch)(\\$.*)?")));

    private static final DescribedPredicate<JavaClass> THE_OUTSIDE = resideInAnyPackage(
            "org.apache.ratis..",
            "io.grpc..",
            "io.muster.shaded..",
            "java.net..",
            "java.net.http..",
            "com.sun.net.httpserver..",
            "io.micrometer..",
            "java.io",
            "java.nio.file..",
            "java.nio.channels..");

    /** Each package is one slice, also the ones that hold others. */
    private static final SliceAssignment EACH_PACKAGE = new SliceAssignment() {
        @Override
        public SliceIdentifier getIdentifierOf(JavaClass javaClass) {
            return SliceIdentifier.of(javaClass.getPackageName());
        }

        @Override
        public String getDescription() {
            return "packages";
        }
    };

    @ArchTest
    static final ArchRule PURE_ROOMS_KNOW_NO_OUTSIDE =
            noClasses().that(ARE_PURE).should().dependOnClassesThat(THE_OUTSIDE.and(notSerializable()));

    @ArchTest
    static final ArchRule PURE_ROOMS_START_NO_THREAD = noClasses()
            .that(ARE_PURE)
            .should()
            .dependOnClassesThat()
            .haveFullyQualifiedName("java.lang.Thread")
            .orShould()
            .dependOnClassesThat()
            .haveNameMatching("java\\.util\\.concurrent\\.(Executors|.*ExecutorService|ThreadFactory|locks\\..*)");

    @ArchTest
    static final ArchRule PURE_ROOMS_READ_NO_CLOCK = noClasses()
            .that(ARE_PURE)
            .should()
            .callMethod(System.class, "nanoTime")
            .orShould()
            .callMethod(System.class, "currentTimeMillis")
            .orShould()
            .callMethod(Instant.class, "now")
            .orShould()
            .dependOnClassesThat()
            .areAssignableTo(Clock.class);

    @ArchTest
    static final ArchRule PURE_ROOMS_THROW_NO_DICE = noClasses()
            .that(ARE_PURE)
            .should()
            .dependOnClassesThat()
            .haveNameMatching(
                    "java\\.util\\.(Random|concurrent\\.ThreadLocalRandom|UUID)|java\\.security\\.SecureRandom");

    /** The application may occupy all threads of the common pool. */
    @ArchTest
    static final ArchRule NOTHING_RUNS_IN_THE_COMMON_POOL = noClasses()
            .should()
            .accessTargetWhere(DescribedPredicate.describe(
                    "is an asynchronous stage without an executor",
                    access -> access.getTargetOwner().isAssignableTo(CompletionStage.class)
                            && access.getName().matches(".*Async|delayedExecutor")
                            && !access.getTarget().getFullName().endsWith(".Executor)")));

    @ArchTest
    static final ArchRule RATIS_IS_TOUCHED_IN_ONE_PLACE = noClasses()
            .that()
            .resideOutsideOfPackage("io.muster.quorum..")
            .should()
            .dependOnClassesThat()
            .resideInAPackage("org.apache.ratis..");

    @ArchTest
    static final ArchRule GRPC_IS_TOUCHED_IN_RPC = noClasses()
            .that()
            .resideOutsideOfPackages(
                    "io.muster..rpc..",
                    "io.muster.client..",
                    "io.muster.netty",
                    "io.muster.security",
                    "io.muster.node..",
                    "io.muster.voter..",
                    "io.muster.cli..")
            .should()
            .dependOnClassesThat()
            .resideInAnyPackage("io.grpc..", "io.muster.shaded.io.grpc..", "io.muster.shaded.io.netty..");

    /** So that there is one door for credentials. */
    @ArchTest
    static final ArchRule CHANNELS_ARE_MADE_IN_ONE_PLACE = noClasses()
            .that()
            .resideOutsideOfPackage("io.muster.client.transport..")
            .should()
            .dependOnClassesThat()
            .haveNameMatching("(io\\.muster\\.shaded\\.)?io\\.grpc\\.(.*ChannelCredentials|.*NettyChannelBuilder)")
            .orShould()
            .callMethod(ManagedChannelBuilder.class, "forAddress", String.class, int.class)
            .orShould()
            .callMethod(ManagedChannelBuilder.class, "forTarget", String.class);

    @ArchTest
    static final ArchRule METERS_ARE_IN_METRICS = noClasses()
            .that()
            .resideOutsideOfPackages(
                    "io.muster", "io.muster..metrics..", "io.muster.node..", "io.muster.spring", "io.muster.voter..")
            .should()
            .dependOnClassesThat()
            .resideInAPackage("io.micrometer..");

    @ArchTest
    static final ArchRule THE_AGENT_KNOWS_NO_CONTROLLER = noClasses()
            .that()
            .resideInAPackage("io.muster.agent..")
            .should()
            .dependOnClassesThat(resideInAnyPackage("io.muster.controller..", "io.muster.node.."));

    /** A new package must take its place in this order. */
    @ArchTest
    static final ArchRule THE_AGENT_CORE_POINTS_DOWN = layeredArchitecture()
            .consideringOnlyDependenciesInLayers()
            .layer("base")
            .definedBy("io.muster.agent.core.base")
            .layer("lease")
            .definedBy("io.muster.agent.core.lease")
            .layer("readyset")
            .definedBy("io.muster.agent.core.readyset")
            .layer("port")
            .definedBy("io.muster.agent.core.port")
            .layer("session")
            .definedBy("io.muster.agent.core.session")
            .layer("replica")
            .definedBy("io.muster.agent.core.replica")
            .layer("copies")
            .definedBy("io.muster.agent.core.copies")
            .layer("call")
            .definedBy("io.muster.agent.core.call")
            .layer("handover")
            .definedBy("io.muster.agent.core.handover")
            .layer("rollout")
            .definedBy("io.muster.agent.core.rollout")
            .layer("report")
            .definedBy("io.muster.agent.core.report")
            .layer("core")
            .definedBy("io.muster.agent.core")
            .whereLayer("base")
            .mayNotAccessAnyLayer()
            .whereLayer("lease")
            .mayOnlyAccessLayers("base")
            .whereLayer("readyset")
            .mayOnlyAccessLayers("base", "lease")
            .whereLayer("port")
            .mayOnlyAccessLayers("base", "lease", "readyset")
            .whereLayer("session")
            .mayOnlyAccessLayers("base", "lease", "readyset", "port")
            .whereLayer("replica")
            .mayOnlyAccessLayers("base", "lease", "readyset", "port")
            .whereLayer("copies")
            .mayOnlyAccessLayers("base", "lease", "readyset", "port", "replica")
            .whereLayer("call")
            .mayOnlyAccessLayers("base", "lease", "readyset", "port", "replica")
            .whereLayer("handover")
            .mayOnlyAccessLayers("base", "lease", "readyset", "port", "replica")
            .whereLayer("rollout")
            .mayOnlyAccessLayers("base", "lease", "readyset", "port", "replica")
            .whereLayer("report")
            .mayOnlyAccessLayers(
                    "base", "lease", "readyset", "port", "session", "replica", "call", "handover", "rollout")
            .ensureAllClassesAreContainedInArchitectureIgnoring(resideOutsideOfPackage("io.muster.agent.core.."));

    /** The plans combine the other parts, and an election needs neither balancer. */
    @ArchTest
    static final ArchRule PLACEMENT_POINTS_DOWN = layeredArchitecture()
            .consideringOnlyDependenciesInLayers()
            .layer("rules")
            .definedBy("io.muster.controller.placement.rules")
            .layer("election")
            .definedBy("io.muster.controller.placement.election")
            .layer("count")
            .definedBy("io.muster.controller.placement.count")
            .layer("load")
            .definedBy("io.muster.controller.placement.load")
            .layer("plans")
            .definedBy("io.muster.controller.placement")
            .whereLayer("rules")
            .mayNotAccessAnyLayer()
            .whereLayer("election")
            .mayOnlyAccessLayers("rules")
            .whereLayer("count")
            .mayOnlyAccessLayers("rules")
            .whereLayer("load")
            .mayOnlyAccessLayers("rules", "count")
            .ensureAllClassesAreContainedInArchitectureIgnoring(
                    resideOutsideOfPackage("io.muster.controller.placement.."));

    @ArchTest
    static final ArchRule A_BROKER_LOADS_NO_LOG_OF_ITS_OWN = noClasses()
            .that()
            .resideInAPackage("io.muster.agent..")
            .should()
            .dependOnClassesThat(resideInAnyPackage(
                    "io.muster.metadata.log..", "io.muster.metadata.storage..", "io.muster.quorum.."));

    @ArchTest
    static final ArchRule METADATA_POINTS_AT_NOBODY = noClasses()
            .that()
            .resideInAnyPackage("io.muster.metadata..", "io.muster.config..")
            .should()
            .dependOnClassesThat(resideInAnyPackage(
                    "io.muster.quorum..",
                    "io.muster.controller..",
                    "io.muster.agent..",
                    "io.muster.node..",
                    "io.muster.testkit..",
                    "io.muster.cli.."));

    @ArchTest
    static final ArchRule THE_QUORUM_POINTS_AT_METADATA_ONLY = noClasses()
            .that()
            .resideInAPackage("io.muster.quorum..")
            .should()
            .dependOnClassesThat(resideInAnyPackage(
                    "io.muster.controller..",
                    "io.muster.agent..",
                    "io.muster.node..",
                    "io.muster.testkit..",
                    "io.muster.cli.."));

    @ArchTest
    static final ArchRule THE_CONTROLLER_POINTS_BACK_ONLY = noClasses()
            .that()
            .resideInAPackage("io.muster.controller..")
            .should()
            .dependOnClassesThat(resideInAnyPackage(
                    "io.muster.quorum..",
                    "io.muster.agent..",
                    "io.muster.node..",
                    "io.muster.testkit..",
                    "io.muster.cli.."));

    @ArchTest
    static final ArchRule THE_SIMULATED_WORLD_KNOWS_NO_MUSTER = noClasses()
            .that()
            .resideInAPackage("io.muster.testkit.sim.world")
            .should()
            .dependOnClassesThat(
                    resideInAPackage("io.muster..").and(resideOutsideOfPackage("io.muster.testkit.sim.world")));

    @ArchTest
    static final ArchRule THE_SIMULATED_QUORUM_KNOWS_NO_CONTROLLER_AND_NO_AGENT = noClasses()
            .that()
            .resideInAPackage("io.muster.testkit.sim.quorum")
            .should()
            .dependOnClassesThat(resideInAnyPackage("io.muster.controller..", "io.muster.agent.."));

    /** Apart from {@code Moves}, these keep the last copies of durable data, or give a stateless partition its only live replica. */
    @ArchTest
    static final ArchRule ONLY_MOVES_CHANGES_REPLICAS = onlyThese(
            "Moves|Adoption|LastCopy|EligibleReplicas|LostCopies",
            PartitionEdit.class,
            "replicas|addReplica|dropReplica|adding|removing");

    /** {@code PartitionTransitions} vetoes the grant of a parked partition. */
    @ArchTest
    static final ArchRule ONLY_GRANTS_CHANGES_LEADERS =
            onlyThese("Grants|PartitionTransitions", PartitionEdit.class, "leader");

    @ArchTest
    static final ArchRule ONLY_THE_CONTEXT_INDEXES_BROKERS = onlyThese("DecisionContext", BrokerIndex.class, "<init>");

    /** In the controller, only the classes whose simple names match may call these methods of {@code owner}. */
    private static ArchRule onlyThese(String classes, Class<?> owner, String methods) {
        return noClasses()
                .that()
                .resideInAPackage("io.muster.controller..")
                .and()
                .haveNameNotMatching(".*\\.(" + classes + ")")
                .should()
                .accessTargetWhere(DescribedPredicate.describe(
                        "is " + methods + " of " + owner.getSimpleName(),
                        access -> access.getTargetOwner().isEquivalentTo(owner)
                                && access.getName().matches(methods)));
    }

    @ArchTest
    static final ArchRule PACKAGES_HAVE_NO_CYCLES =
            slices().assignedFrom(EACH_PACKAGE).should().beFreeOfCycles();

    private static DescribedPredicate<JavaClass> notSerializable() {
        return DescribedPredicate.not(DescribedPredicate.describe(
                "java.io.Serializable", c -> c.getName().equals("java.io.Serializable")));
    }
}
