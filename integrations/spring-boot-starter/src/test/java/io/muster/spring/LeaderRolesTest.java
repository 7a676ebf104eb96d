package io.muster.spring;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.google.common.util.concurrent.Uninterruptibles;
import io.muster.Muster;
import io.muster.client.Answers;
import io.muster.config.ports.PortBlock;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Random;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.aopalliance.intercept.MethodInterceptor;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.boot.Banner;
import org.springframework.boot.WebApplicationType;
import org.springframework.boot.autoconfigure.ImportAutoConfiguration;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.integration.config.EnableIntegration;
import org.springframework.integration.dsl.IntegrationFlow;
import org.springframework.integration.dsl.Pollers;
import org.springframework.integration.dsl.context.IntegrationFlowContext;
import org.springframework.integration.leader.Context;
import org.springframework.integration.leader.event.OnGrantedEvent;

/** {@code muster.leader-roles} on two applications. Node 1 is the voter. */
@Tag("gate")
@Timeout(120)
class LeaderRolesTest {
    @TempDir
    Path dir;

    @AutoClose
    private final PortBlock ports = PortBlock.claim(new Random());

    private final BlockingQueue<String> polls = new LinkedBlockingQueue<>();
    private final CountDownLatch unblocked = new CountDownLatch(1);
    private final List<Context> grants = new CopyOnWriteArrayList<>();

    @EnableIntegration
    @ImportAutoConfiguration(MusterAutoConfiguration.class)
    static class Inbox {
        /** The endpoint does not say autoStartup(false), and has an advice of its own. */
        @Bean
        IntegrationFlow inbox(MethodInterceptor transaction) {
            return IntegrationFlow.fromSupplier(
                            () -> "message",
                            endpoint -> endpoint.role("poller")
                                    .poller(Pollers.fixedDelay(10).advice(transaction)))
                    .nullChannel();
        }
    }

    private ConfigurableApplicationContext start(int id) {
        MethodInterceptor transaction = poll -> {
            polls.add(id + " begins");
            Uninterruptibles.awaitUninterruptibly(unblocked);
            polls.add(id + " commits");
            return poll.proceed();
        };
        return new SpringApplicationBuilder(Inbox.class)
                .web(WebApplicationType.NONE)
                .bannerMode(Banner.Mode.OFF)
                .initializers(context -> context.getBeanFactory().registerSingleton("transaction", transaction))
                .listeners(event -> {
                    if (event instanceof OnGrantedEvent granted) {
                        grants.add(granted.getContext());
                    }
                })
                .run(
                        "--muster.leader-roles=poller",
                        "--muster.cluster.name=roles",
                        "--muster.node.id=" + id,
                        "--muster.log.dir=" + dir.resolve("node-" + id),
                        "--muster.listener=" + address(id),
                        "--muster.controller.quorum.bootstrap.servers=" + address(1),
                        "--muster.controller.quorum.voters=1@" + address(9));
    }

    private String address(int port) {
        return PortBlock.HOST + ":" + ports.port(port);
    }

    @Test
    void theNextLeaderWaitsForThePollInProgress() throws Exception {
        try (ConfigurableApplicationContext first = start(1)) {
            assertThat(polls.take()).isEqualTo("1 begins");
            try (ConfigurableApplicationContext second = start(2)) {
                try {
                    second.getBean(IntegrationFlowContext.class)
                            .registration(IntegrationFlow.fromSupplier(
                                            () -> unblocked.getCount() > 0 && polls.add("2 polls a new flow"),
                                            endpoint -> endpoint.role("poller").poller(Pollers.fixedDelay(10)))
                                    .nullChannel())
                            .register();
                    await().atMost(Duration.ofSeconds(30)).until(() -> candidates(first) == 2);
                    grants.getFirst().yield();
                    assertThat(polls.poll(2, TimeUnit.SECONDS)).isNull();
                } finally {
                    unblocked.countDown();
                }

                assertThat(List.of(polls.take(), polls.take())).containsExactly("1 commits", "2 begins");
                assertThat(grants.getFirst().isLeader()).isFalse();
            }
        }
    }

    @Test
    void aFlowThatIsRegisteredOnTheLeaderPollsAtOnce() throws Exception {
        unblocked.countDown();
        try (ConfigurableApplicationContext leader = start(1)) {
            assertThat(polls.take()).isEqualTo("1 begins");
            CountDownLatch polled = new CountDownLatch(1);

            leader.getBean(IntegrationFlowContext.class)
                    .registration(IntegrationFlow.fromSupplier(
                                    () -> {
                                        polled.countDown();
                                        return true;
                                    },
                                    endpoint -> endpoint.role("poller").poller(Pollers.fixedDelay(10)))
                            .nullChannel())
                    .register();

            assertThat(polled.await(30, TimeUnit.SECONDS)).isTrue();
        }
    }

    private static int candidates(ConfigurableApplicationContext application) {
        return Answers.await(application.getBean(Muster.class).admin().describeResource("poller"))
                .getResource()
                .getCandidatesCount();
    }
}
