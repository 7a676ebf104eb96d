package io.muster.spring;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.muster.Muster;
import io.muster.config.NodeKeys;
import io.muster.config.ports.PortBlock;
import java.lang.reflect.Method;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Properties;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Lazy;
import org.springframework.context.support.GenericApplicationContext;
import org.springframework.context.support.PropertySourcesPlaceholderConfigurer;
import org.springframework.scheduling.annotation.EnableScheduling;
import org.springframework.scheduling.annotation.Scheduled;
import org.springframework.scheduling.annotation.ScheduledAnnotationBeanPostProcessor;
import org.springframework.scheduling.annotation.SchedulingConfigurer;

/** The ways in which a method reaches Spring. The application has a configurer, so Spring would run any method that Muster misses. */
@Timeout(120)
@Tag("gate")
class SchedulerPathsTest {
    private final Runs runs = new Runs(ConcurrentHashMap.newKeySet());

    @AutoClose("shutdownNow")
    private final ScheduledExecutorService own =
            Executors.newSingleThreadScheduledExecutor(task -> new Thread(task, "own"));

    /** Each is "method on thread". */
    record Runs(Set<String> seen) {
        void add(String method) {
            seen.add(method + " on " + (Thread.currentThread().getName().startsWith("muster-") ? "Muster" : "Spring"));
        }

        void awaitOnly(String... expected) {
            await().atMost(Duration.ofSeconds(30))
                    .untilAsserted(() -> assertThat(seen).contains(expected));
            assertThat(seen).containsOnly(expected);
        }
    }

    @EnableScheduling
    static class Scheduling {}

    record Job(Runs runs) implements Runnable {
        @Override
        @Scheduled(fixedDelay = 20, scheduler = "muster")
        public void run() {
            runs.add("job");
        }
    }

    record Local(Runs runs) {
        @Scheduled(fixedDelay = 20, initialDelay = 200, scheduler = "${never.resolved}")
        void run() {
            runs.add("local");
        }
    }

    private SchedulingConfigurer configurer() {
        return registrar -> registrar.setScheduler(own);
    }

    private ApplicationContextRunner application(Class<?>... autoConfigurations) {
        return new ApplicationContextRunner()
                .withConfiguration(AutoConfigurations.of(autoConfigurations))
                .withConfiguration(
                        AutoConfigurations.of(MusterAutoConfiguration.class, MusterSchedulingAutoConfiguration.class))
                .withPropertyValues("muster.dev=true")
                .withBean(Scheduling.class)
                .withBean(SchedulingConfigurer.class, this::configurer)
                .withBean(Runs.class, () -> runs);
    }

    /** Its name sorts after Muster's. */
    @AutoConfiguration
    static class Library {
        @Bean
        Job job(Runs runs) {
            return new Job(runs);
        }
    }

    @Test
    void aMethodOfAnotherAutoConfigurationRuns() {
        application(Library.class).run(context -> runs.awaitOnly("job on Muster"));
    }

    @AutoConfiguration(after = MusterAutoConfiguration.class)
    static class LateLibrary extends Library {}

    @Test
    void aMethodThatComesAfterTheDecisionToJoinIsRefused() {
        application(LateLibrary.class)
                .run(context -> assertThat(context).getFailure().hasMessageContaining("@AutoConfiguration(before"));
        assertThat(runs.seen()).isEmpty();
    }

    @Test
    void aMethodThatTheApplicationSchedulesAgainIsRefused() {
        application(Library.class).run(context -> {
            var processor = context.getBean(ScheduledAnnotationBeanPostProcessor.class);
            Job job = context.getBean(Job.class);
            processor.postProcessBeforeDestruction(job, "job");

            assertThatThrownBy(() -> processor.postProcessAfterInitialization(job, "job"))
                    .hasMessageContaining("muster resources pause");
            runs.awaitOnly("job on Muster");
        });
    }

    record Expression(Runs runs) {
        @Scheduled(fixedDelay = 20, scheduler = "#{${clustered:true} ? 'muster' : ''}")
        void run() {
            runs.add("expression");
        }
    }

    @Test
    void anExpressionChoosesTheScheduler() {
        application().withBean(Expression.class).run(context -> runs.awaitOnly("expression on Muster"));
        runs.seen().clear();
        application()
                .withBean(Expression.class)
                .withPropertyValues("clustered=false")
                .run(context -> {
                    runs.awaitOnly("expression on Spring");
                    assertThat(context).doesNotHaveBean(Muster.class);
                });
    }

    record Indirect(Runs runs) {
        @Scheduled(fixedDelay = 20, scheduler = "${configured}")
        void placeholder() {
            runs.add("placeholder");
        }

        @Scheduled(fixedDelay = 20, scheduler = "#{@choice}")
        void reference() {
            runs.add("reference");
        }
    }

    @Test
    void aValueOfAConfigurerOrABeanRunsOnAMemberAndIsRefusedOtherwise() {
        ApplicationContextRunner indirect = application()
                .withBean(Indirect.class)
                .withBean("choice", String.class, () -> "muster:chosen")
                .withBean(PropertySourcesPlaceholderConfigurer.class, () -> {
                    Properties values = new Properties();
                    values.setProperty("configured", "muster");
                    PropertySourcesPlaceholderConfigurer configurer = new PropertySourcesPlaceholderConfigurer();
                    configurer.setProperties(values);
                    return configurer;
                });
        indirect.run(context -> assertThat(context).getFailure().hasMessageContaining("no placeholder configurer"));
        indirect.withBean(Job.class)
                .withBean(Local.class)
                .run(context -> runs.awaitOnly(
                        "job on Muster", "placeholder on Muster", "reference on Muster", "local on Spring"));
    }

    static class LazyAndHidden {
        @Bean
        @Lazy
        Runnable job(Runs runs) {
            return new Job(runs);
        }
    }

    @Test
    void aBeanThatAppearsAfterTheStartCannotBeCreated() {
        application().withBean(LazyAndHidden.class).run(context -> {
            GenericApplicationContext running = context.getSourceApplicationContext(GenericApplicationContext.class);
            running.registerBean("registered", Job.class);
            String reason = "is created after the application's singletons";
            assertThatThrownBy(() -> running.getBean("job")).hasStackTraceContaining(reason);
            assertThatThrownBy(() -> running.getBean("registered")).hasStackTraceContaining(reason);
            assertThatThrownBy(() -> running.getBeanFactory().initializeBean(new Job(runs), "external"))
                    .hasStackTraceContaining(reason);

            running.getBeanFactory().initializeBean(new Local(runs), "local");
            runs.awaitOnly("local on Spring");
        });
    }

    static class HiddenTwice {
        @Bean
        Runnable job(Runs runs) {
            return new Job(runs);
        }

        @Bean
        static ScheduledAnnotationBeanPostProcessor wrapping() {
            return new ScheduledAnnotationBeanPostProcessor() {
                @Override
                protected Runnable createRunnable(Object target, Method method, @Nullable String qualifier) {
                    return super.createRunnable(target, method, qualifier)::run;
                }
            };
        }
    }

    @Test
    void aMethodThatNeitherADefinitionNorATaskShowsIsRefused() {
        new ApplicationContextRunner()
                .withConfiguration(AutoConfigurations.of(MusterSchedulingAutoConfiguration.class))
                .withBean(Runs.class, () -> runs)
                .withBean(HiddenTwice.class)
                .run(context -> assertThat(context).getFailure().hasMessageContaining("no bean definition shows"));
    }

    private ConfigurableApplicationContext startWithoutAutoConfiguration(String property) {
        return new SpringApplicationBuilder(Scheduling.class)
                .properties("spring.main.banner-mode=off", "muster.dev=true", property)
                .initializers((GenericApplicationContext context) -> {
                    context.registerBean(SchedulingConfigurer.class, this::configurer);
                    context.registerBean("job", Job.class, () -> new Job(runs));
                    context.registerBean(Local.class, () -> new Local(runs));
                })
                .run();
    }

    /** Every test slice sets the first property. */
    @ParameterizedTest
    @ValueSource(strings = {"spring.boot.enableautoconfiguration=false", "muster.enabled=false"})
    void inATestSliceOnlyTheOtherMethodsRun(String property) {
        try (ConfigurableApplicationContext context = startWithoutAutoConfiguration(property)) {
            runs.awaitOnly("local on Spring");
            assertThat(context.getBeanNamesForType(Muster.class)).isEmpty();
        }
    }

    @Test
    void anApplicationWithoutAutoConfigurationIsRefused() {
        assertThatThrownBy(() -> startWithoutAutoConfiguration("muster.enabled=true"))
                .hasMessageContaining("Enable auto-configuration");
    }

    record OtherJob(Runs runs) {
        @Scheduled(fixedDelay = 20, scheduler = "${scheduler:muster}")
        void run() {
            runs.add("other");
        }
    }

    private ApplicationContextRunner node(int id, String name, PortBlock ports, Path dir) {
        return application()
                .withPropertyValues(
                        "spring.application.name=" + name,
                        "muster.dev=false",
                        "muster.cluster.name=shop",
                        "muster.node.id=" + id,
                        "muster.log.dir=" + dir.resolve("node-" + id),
                        "muster.listener=" + PortBlock.HOST + ":" + ports.port(id),
                        "muster.controller.quorum.voters=1@" + PortBlock.HOST + ":"
                                + ports.port(1 + NodeKeys.LISTENER_PORT_DISTANCE));
    }

    @Test
    void twoApplicationsShareAJobOnlyByItsName(@TempDir Path dir) {
        try (PortBlock ports = PortBlock.claim(new Random())) {
            node(1, "billing", ports, dir).withBean("cleanup", Job.class).run(billing -> {
                runs.awaitOnly("job on Muster");
                ApplicationContextRunner shipping =
                        node(2, "shipping", ports, dir).withBean("cleanup", OtherJob.class);
                shipping.run(context -> assertThat(context)
                        .getFailure()
                        .hasStackTraceContaining("cleanup.run of the application 'shipping'"));
                runs.awaitOnly("job on Muster");

                shipping.withPropertyValues("scheduler=muster:cleanup.run")
                        .run(context -> assertThat(context).hasNotFailed());
            });
        }
    }
}
