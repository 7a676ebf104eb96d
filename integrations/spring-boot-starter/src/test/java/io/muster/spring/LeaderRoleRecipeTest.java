package io.muster.spring;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.muster.Muster;
import io.muster.client.Answers;
import io.muster.config.ports.PortBlock;
import java.io.IOException;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import javax.tools.ToolProvider;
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
import org.springframework.core.io.DefaultResourceLoader;
import org.springframework.integration.config.EnableIntegration;
import org.springframework.integration.core.MessageSource;
import org.springframework.integration.leader.Context;
import org.springframework.integration.leader.event.OnGrantedEvent;
import org.springframework.integration.support.SmartLifecycleRoleController;

/** A program that publishes the leader events itself, as the manual of 0.6.0 showed, keeps working. */
@Tag("gate")
@Timeout(120)
class LeaderRoleRecipeTest {
    private static final Duration TIMEOUT = Duration.ofSeconds(30);
    private static final List<String> PACKAGES = List.of(
            "io.muster",
            "io.muster.agent",
            "java.time",
            "org.springframework.boot",
            "org.springframework.context.annotation",
            "org.springframework.integration.core",
            "org.springframework.integration.dsl",
            "org.springframework.integration.leader",
            "org.springframework.integration.leader.event");

    @TempDir
    Path dir;

    @AutoClose
    private final PortBlock ports = PortBlock.claim(new Random());

    @EnableIntegration
    @ImportAutoConfiguration(MusterAutoConfiguration.class)
    static class Integration {}

    /** An application with the recipe as its only work. Node 1 is the voter. */
    private final class Node implements AutoCloseable {
        final Semaphore polls = new Semaphore(0);
        final List<Context> grants = new CopyOnWriteArrayList<>();
        final ConfigurableApplicationContext application;
        final Muster member;

        Node(int id, URLClassLoader recipe) throws ClassNotFoundException {
            MessageSource<?> source = () -> {
                polls.release();
                return null;
            };
            application = new SpringApplicationBuilder(
                            new DefaultResourceLoader(recipe), Integration.class, recipe.loadClass("PollerRole"))
                    .web(WebApplicationType.NONE)
                    .bannerMode(Banner.Mode.OFF)
                    .initializers(context -> context.getBeanFactory().registerSingleton("mailbox", source))
                    .listeners(event -> {
                        if (event instanceof OnGrantedEvent granted) {
                            grants.add(granted.getContext());
                        }
                    })
                    .run(
                            "--muster.cluster.name=roles",
                            "--muster.node.id=" + id,
                            "--muster.log.dir=" + dir.resolve("node-" + id),
                            "--muster.listener=" + address(id),
                            "--muster.controller.quorum.bootstrap.servers=" + address(1),
                            "--muster.controller.quorum.voters=1@" + address(9));
            member = application.getBean(Muster.class);
        }

        SmartLifecycleRoleController roles() {
            return application.getBean(SmartLifecycleRoleController.class);
        }

        void awaitPoll() throws InterruptedException {
            polls.drainPermits();
            assertThat(polls.tryAcquire(TIMEOUT.toSeconds(), TimeUnit.SECONDS)).isTrue();
        }

        /** The gate must be open at every look, not only in the end. */
        void yieldTo(Node next) throws InterruptedException {
            int before = next.grants.size();
            Context context = grants.get(grants.size() - 1);
            assertThat(context.isLeader()).isTrue();
            context.yield();
            await().atMost(TIMEOUT).pollInterval(Duration.ofMillis(5)).until(() -> {
                assertThat(member.rolloutProblem()).isEmpty();
                return next.grants.size() > before;
            });
            next.awaitPoll();
            assertThat(member.rolloutProblem()).isEmpty();
            assertThat(member.health().isReady()).isTrue();
        }

        @Override
        public void close() {
            application.close();
        }
    }

    private String address(int port) {
        return PortBlock.HOST + ":" + ports.port(port);
    }

    @Test
    void onlyTheOwnerPollsAndYieldHandsOverWithAnOpenGate() throws Exception {
        try (URLClassLoader recipe = compile(dir);
                Node first = new Node(1, recipe)) {
            first.awaitPoll();
            first.yieldTo(first);

            try (Node second = new Node(2, recipe)) {
                await().atMost(TIMEOUT).until(() -> candidates(first) == 2);
                assertThat(second.polls.availablePermits()).isZero();

                first.yieldTo(second);
                assertThat(first.roles().noEndpointsRunning("poller")).isTrue();
                assertThat(first.grants).hasSize(2).noneMatch(Context::isLeader);

                second.member.cutOff(true);
                first.awaitPoll();
                await().atMost(TIMEOUT).until(() -> second.roles().noEndpointsRunning("poller"));
                second.member.cutOff(false);
            }
        }
    }

    private static int candidates(Node node) {
        return Answers.await(node.member.admin().describeResource("poller"))
                .getResource()
                .getCandidatesCount();
    }

    private static URLClassLoader compile(Path dir) throws IOException {
        String code = Files.readString(Path.of("src/test/resources/leader-role-recipe.txt"));
        String imports = PACKAGES.stream().map(name -> "import " + name + ".*;").collect(Collectors.joining());
        Path source = Files.writeString(
                dir.resolve("PollerRole.java"),
                imports + "import org.springframework.context.ApplicationEventPublisher;" + code);
        String classPath = System.getProperty("java.class.path");
        assertThat(ToolProvider.getSystemJavaCompiler()
                        .run(null, null, null, "-proc:none", "-parameters", "-cp", classPath, source.toString()))
                .isZero();
        return new URLClassLoader(new URL[] {dir.toUri().toURL()}, LeaderRoleRecipeTest.class.getClassLoader());
    }
}
