package io.muster.spring;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import io.muster.Candidacy;
import io.muster.DataDirectory;
import io.muster.Muster;
import io.muster.agent.Ownership;
import io.muster.agent.Workload;
import io.muster.client.Answers;
import io.muster.client.MusterAdmin;
import io.muster.client.ResourceSpec;
import io.muster.config.ports.FreePorts;
import io.muster.error.MusterException;
import io.muster.rpc.v1.ListBrokersRequest;
import jakarta.annotation.Resource;
import jakarta.inject.Inject;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.slf4j.LoggerFactory;
import org.springframework.beans.factory.DisposableBean;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.actuate.health.HealthIndicator;
import org.springframework.boot.actuate.health.Status;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.test.context.FilteredClassLoader;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.boot.web.context.WebServerGracefulShutdownLifecycle;
import org.springframework.context.ApplicationContext;
import org.springframework.context.ApplicationListener;
import org.springframework.context.SmartLifecycle;
import org.springframework.context.annotation.Bean;
import org.springframework.context.event.ContextClosedEvent;
import org.springframework.context.support.DefaultLifecycleProcessor;
import org.springframework.context.support.GenericApplicationContext;

@Timeout(120)
@Tag("gate")
class MusterAutoConfigurationTest {
    private static final Duration SOON = Duration.ofSeconds(30);

    @TempDir
    Path dir;

    private final List<String> events = new CopyOnWriteArrayList<>();
    private ApplicationContextRunner withoutCustomizer = new ApplicationContextRunner();
    private ApplicationContextRunner applications = withoutCustomizer;

    @BeforeEach
    void aClusterOfOne() {
        FreePorts ports = new FreePorts(new Random());
        String listener = "127.0.0.1:" + ports.next();
        String quorum = "127.0.0.1:" + ports.next();
        withoutCustomizer = new ApplicationContextRunner()
                .withConfiguration(AutoConfigurations.of(MusterAutoConfiguration.class))
                .withPropertyValues(
                        "muster.cluster-id=6f1c6c0e-53b5-4a57-9d0e-2f9a7a2d8f10",
                        "muster.node.id=1",
                        "muster.process.roles[0]=controller",
                        "muster.process.roles[1]=broker",
                        "muster.log.dir=" + dir.resolve("data"),
                        "muster.listener=" + listener,
                        "muster.quorum.listener=" + quorum,
                        "muster.controller.quorum.voters=1@" + quorum,
                        "muster.controller.quorum.bootstrap.servers=" + listener);
        applications = withoutCustomizer.withBean(MusterCustomizer.class, () -> Muster.Builder::handlesAll);
    }

    /** Tells what it is given, under a name of its own. */
    private final class Work implements Workload {
        private final String name;

        Work(String name) {
            this.name = name;
        }

        @Override
        public void lead(Ownership ownership) {
            events.add(name + " leads " + ownership.partition());
        }

        @Override
        public void release(Ownership ownership, Duration timeLeft) {
            events.add(name + " releases " + ownership.partition());
        }
    }

    /** Begins to stop when a web server does. */
    private final class Server implements SmartLifecycle {
        private volatile boolean running;
        private volatile Runnable whileDraining = () -> {};

        @Override
        public void start() {
            running = true;
            events.add("server starts");
        }

        @Override
        public void stop() {
            whileDraining.run();
            running = false;
            events.add("server stops");
        }

        @Override
        public boolean isRunning() {
            return running;
        }

        @Override
        public int getPhase() {
            return WebServerGracefulShutdownLifecycle.SMART_LIFECYCLE_PHASE;
        }
    }

    private static void create(ApplicationContext application, String resource) {
        application
                .getBean(MusterAdmin.class)
                .ensureResource(resource, ResourceSpec.of(1, 1))
                .toCompletableFuture()
                .join();
    }

    private void awaitEvent(String event) {
        await().atMost(SOON).until(() -> events.contains(event));
    }

    @Test
    void aDataDirectoryBeanNamesTheData() {
        applications
                .withBean("work", Workload.class, () -> new Work("work"))
                .withBean(DataDirectory.class, () -> DataDirectory.forced(dir))
                .run(application -> assertThat(dir.resolve("muster-data.properties"))
                        .content()
                        .contains("id="));
    }

    @Test
    void anApplicationJoinsLastShowsItsHealthAndLeavesFirst() {
        SimpleMeterRegistry meters = new SimpleMeterRegistry();
        applications
                .withBean("store", DisposableBean.class, () -> () -> events.add("store closes"))
                .withBean("server", Server.class, Server::new)
                .withBean("work", Workload.class, () -> new Work("work"))
                .withBean(SimpleMeterRegistry.class, () -> meters)
                .run(application -> {
                    assertThat(application).hasNotFailed();
                    assertThat(LoggerFactory.getLogger("org.apache.ratis").isInfoEnabled())
                            .isFalse();
                    HealthIndicator health = application.getBean("musterHealthIndicator", HealthIndicator.class);
                    await().atMost(SOON).until(() -> health.health().getStatus().equals(Status.UP));
                    create(application, "orders");
                    awaitEvent("work leads orders/0");
                    assertThat(meters.getMeters())
                            .anyMatch(meter -> meter.getId().getName().startsWith("muster."));
                });
        assertThat(events)
                .containsExactly(
                        "server starts",
                        "work leads orders/0",
                        "work releases orders/0",
                        "server stops",
                        "store closes");
    }

    @Test
    void theRoutesAreCurrentWhileTheServerDrains() {
        Server server = new Server();
        applications
                .withBean("server", Server.class, () -> server)
                .withBean("work", Workload.class, () -> new Work("work"))
                .run(application -> {
                    create(application, "orders");
                    awaitEvent("work leads orders/0");
                    Muster muster = application.getBean(Muster.class);
                    server.whileDraining = () -> {
                        Answers.await(muster.admin().ensureResource("orders", ResourceSpec.of(1, 1)));
                        events.add("routes: " + muster.routes().partitionOf("orders", "key") + " "
                                + muster.leaderOf("orders", 0));
                    };
                });
        assertThat(events).endsWith("work releases orders/0", "routes: 0 Optional.empty", "server stops");
    }

    @Test
    void theReadinessGateIsOptIn() {
        ApplicationContextRunner member = applications.withBean("work", Workload.class, () -> new Work("work"));
        member.run(application -> assertThat(application).doesNotHaveBean("musterReadinessHealthIndicator"));
        member.withPropertyValues("management.endpoint.health.group.readiness.include=readinessState, musterReadiness")
                .run(application -> {
                    HealthIndicator gate = application.getBean("musterReadinessHealthIndicator", HealthIndicator.class);
                    await().atMost(SOON).until(() -> gate.health().getStatus().equals(Status.UP));

                    application.getBean(Muster.class).cutOff(true);
                    HealthIndicator health = application.getBean("musterHealthIndicator", HealthIndicator.class);
                    await().atMost(SOON).until(() -> health.health().getStatus().equals(Status.DOWN));
                    assertThat(gate.health().getStatus()).as("once passed").isEqualTo(Status.UP);
                });
    }

    @ParameterizedTest
    @ValueSource(strings = {"readiness.include=readinessState, musterRollout", "deploy.include[0]=musterRollout"})
    void theRolloutIndicatorExistsOnlyIfAGroupListsIt(String group) {
        ApplicationContextRunner member = applications
                .withBean("work", Workload.class, () -> new Work("work"))
                .withPropertyValues("management.endpoint.health.group.other.show-details=always");
        member.run(application -> assertThat(application).doesNotHaveBean("musterRolloutHealthIndicator"));
        member.withPropertyValues("management.endpoint.health.group." + group).run(application -> {
            HealthIndicator gate = application.getBean("musterRolloutHealthIndicator", HealthIndicator.class);
            await().atMost(SOON).until(() -> gate.health().getStatus().equals(Status.UP));
        });
    }

    @Test
    void thePhaseTimeoutDoesNotCutALeaveShort() {
        DefaultLifecycleProcessor impatient = new DefaultLifecycleProcessor();
        impatient.setTimeoutPerShutdownPhase(1);
        applications
                .withPropertyValues("muster.broker.leave.on.shutdown=true")
                .withBean("lifecycleProcessor", DefaultLifecycleProcessor.class, () -> impatient)
                .withBean("server", Server.class, Server::new)
                .withBean("work", Workload.class, () -> new Work("work"))
                .run(application -> {
                    create(application, "orders");
                    awaitEvent("work leads orders/0");
                });
        assertThat(events).endsWith("work releases orders/0", "server stops");
    }

    @Test
    void handsOverBeforeOtherListenersOfItsOwnCloseOnly() {
        ApplicationListener<ContextClosedEvent> listener =
                closed -> events.add("closed " + closed.getApplicationContext().getId());
        applications
                .withBean("work", Workload.class, () -> new Work("work"))
                .withInitializer(application -> {
                    application.setId("parent");
                    application.addApplicationListener(listener);
                })
                .run(application -> {
                    create(application, "orders");
                    awaitEvent("work leads orders/0");
                    try (GenericApplicationContext child =
                            new GenericApplicationContext(application.getSourceApplicationContext())) {
                        child.setId("child");
                        child.refresh();
                    }
                });
        assertThat(events).endsWith("closed child", "work releases orders/0", "closed parent");
    }

    @Test
    void aSoleBeanGetsOnlyTheDeclaredResources() {
        withoutCustomizer
                .withBean("cleanup", Workload.class, () -> new Work("work"))
                .withBean(MusterCustomizer.class, () -> member -> member.resource("invoices", ResourceSpec.of(1, 1)))
                .run(application -> {
                    awaitEvent("work leads invoices/0");
                    assertThat(Answers.await(application
                                            .getBean(MusterAdmin.class)
                                            .listBrokers(ListBrokersRequest.getDefaultInstance()))
                                    .getBrokers(0)
                                    .getWorkload()
                                    .getResourcesList())
                            .containsExactly("invoices");
                });
    }

    @Test
    void theNameOfASoleBeanIsNoResource() {
        withoutCustomizer
                .withBean("orders", Workload.class, () -> new Work("work"))
                .run(application -> assertThat(new MusterFailureAnalyzer()
                                .analyze(application.getStartupFailure())
                                .getDescription())
                        .contains(".handles(\"orders\")", ".handlesAll()", "MusterCustomizer"));
    }

    @Test
    @ExtendWith(OutputCaptureExtension.class)
    void twoVotersCauseAWarning(CapturedOutput log) {
        FreePorts ports = new FreePorts(new Random());
        String own = "127.0.0.1:" + ports.next();
        applications
                .withPropertyValues(
                        "muster.quorum.listener=" + own,
                        "muster.controller.quorum.voters=1@" + own + ",2@127.0.0.1:" + ports.next())
                .withBean("work", Workload.class, () -> new Work("work"))
                .run(application -> assertThat(log).contains("two voters, which tolerate no failure"));
    }

    @Test
    void severalBeansShareTheWorkByTheirNames() {
        withoutCustomizer
                .withBean("orders", Workload.class, () -> new Work("first"))
                .withBean("payments", Workload.class, () -> new Work("second"))
                .run(application -> {
                    assertThat(application.getBean(Muster.class).awaitUnfenced(SOON))
                            .isTrue();
                    create(application, "payments");
                    create(application, "orders");
                    awaitEvent("first leads orders/0");
                    awaitEvent("second leads payments/0");
                });
    }

    @Test
    void propertiesOverrideTheFile() throws IOException {
        Path file = Files.writeString(dir.resolve("node.properties"), "node.id=7\nbroker.rack=a\n");
        applications
                .withPropertyValues("muster.config=" + file)
                .withBean(Workload.class, () -> new Work("work"))
                .run(application -> {
                    assertThat(application.getBean(Muster.class).nodeId()).isEqualTo(1);
                });
    }

    @Test
    void aBareOffAndMapsAreReadAsYamlDeliversThem() {
        applications
                .withPropertyValues(
                        "muster.security.mode=false",
                        "muster.broker.tags.disk=ssd",
                        "muster.broker.endpoints.http=host:80")
                .withBean(Workload.class, () -> new Work("work"))
                .run(application -> {
                    Muster muster = application.getBean(Muster.class);
                    assertThat(muster.awaitBrokers(1, SOON)).isTrue();
                    assertThat(muster.routes().members())
                            .singleElement()
                            .asString()
                            .contains("http=host:80");
                    assertThat(muster.admin()
                                    .listBrokers(ListBrokersRequest.getDefaultInstance())
                                    .toCompletableFuture()
                                    .join()
                                    .getBrokers(0)
                                    .getTagsMap())
                            .containsEntry("disk", "ssd");
                    assertThat(application.getBean(MemberLifecycle.class).isPauseable())
                            .isFalse();
                });
    }

    /** Needs the member to be made. */
    private record Router(Muster muster) {}

    @Test
    void aBeanThatTakesTheMemberMakesItJoinEarlier() {
        applications
                .withBean(Workload.class, () -> new Work("work"))
                .withBean(Router.class)
                .run(application -> {
                    Muster muster = application.getBean(Router.class).muster();
                    assertThat(application.getBean(MemberLifecycle.class).member())
                            .containsSame(muster);
                    assertThat(muster.awaitUnfenced(SOON)).isTrue();
                });
    }

    @Test
    void anApplicationThatFailsToStartLeavesNoMemberBehind() {
        for (int start = 1; start <= 2; start++) { // the second one needs the ports and the directory
            applications
                    .withBean(Workload.class, () -> new Work("work"))
                    .withBean(Router.class)
                    .withBean("broken", Router.class, () -> {
                        throw new IllegalStateException("broken on purpose");
                    })
                    .run(application -> assertThat(application).getFailure().hasRootCauseMessage("broken on purpose"));
        }
    }

    @Test
    void aWrongPropertyIsNamedWithoutAStackTrace() {
        applications
                .withPropertyValues("muster.lisener=127.0.0.1:1")
                .withSystemProperties("muster.port=tcp://of.somebody.else")
                .withBean(Workload.class, () -> new Work("work"))
                .run(application -> {
                    Throwable failure = application.getStartupFailure();
                    assertThat(failure).hasRootCauseInstanceOf(MusterException.class);
                    assertThat(new MusterFailureAnalyzer().analyze(failure).getDescription())
                            .contains("unknown key lisener; did you mean listener?")
                            .doesNotContain("port");
                });
    }

    @Test
    void anApplicationWithoutTheActuatorJoinsToo() {
        applications
                .withClassLoader(new FilteredClassLoader("org.springframework.boot.actuate"))
                .withBean(Workload.class, () -> new Work("work"))
                .run(application ->
                        assertThat(application).hasSingleBean(Muster.class).doesNotHaveBean("musterHealthIndicator"));
    }

    static class ByField {
        @Autowired
        @SuppressWarnings("NullAway.Init")
        Muster member;
    }

    static class ByInject {
        @Inject
        @SuppressWarnings("NullAway.Init")
        Muster member;
    }

    static class ByResource {
        @Resource
        @SuppressWarnings("NullAway.Init")
        Muster member;
    }

    static class BySetter {
        @Autowired
        void enter(Muster member) {
            member.enter("other");
        }
    }

    /** Spring reads an auto-configuration from its class file, as it does a scanned one. */
    @AutoConfiguration
    static class ByFactoryMethod {
        @Bean
        Candidacy other(Muster member) {
            return member.enter("other");
        }
    }

    record MayRoute(Optional<Muster> optional) {}

    @Test
    void aBeanThatRequiresTheMemberMayEnterAnElectionWithoutOtherWork() {
        for (ApplicationContextRunner runner : List.of(
                withoutCustomizer.withBean(Router.class).withPropertyValues("muster.dev=true"),
                withoutCustomizer.withBean(ByField.class),
                withoutCustomizer.withBean(ByInject.class),
                withoutCustomizer.withBean(ByResource.class),
                withoutCustomizer.withBean(BySetter.class),
                withoutCustomizer.withConfiguration(AutoConfigurations.of(ByFactoryMethod.class)))) {
            events.clear();
            runner.withBean("server", Server.class, Server::new).run(application -> {
                application.getBean(Muster.class).enter("primary", new Work("work"));
                awaitEvent("work leads primary/0");
            });
            assertThat(events).endsWith("work releases primary/0", "server stops");
        }
    }

    @Test
    void anApplicationWithItsOwnMemberAndNoWorkloadManagesThatMember() {
        withoutCustomizer
                .withBean(Muster.class, () -> Muster.builder().dev().join())
                .withBean(Router.class)
                .run(application -> assertThat(application).hasNotFailed().doesNotHaveBean(MemberLifecycle.class));
    }

    @Test
    void nothingJoinsWithoutAWorkloadOrWhenItIsTurnedOff() {
        applications
                .withBean(MayRoute.class)
                .run(application -> assertThat(application).doesNotHaveBean(Muster.class));
        applications.run(application -> assertThat(application).doesNotHaveBean(Muster.class));
        applications
                .withPropertyValues("muster.enabled=false")
                .withBean(Workload.class, () -> new Work("work"))
                .run(application -> assertThat(application).doesNotHaveBean(Muster.class));
    }
}
