package io.muster.spring;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.tuple;
import static org.awaitility.Awaitility.await;

import io.muster.Muster;
import io.muster.agent.NotOwnerException;
import io.muster.agent.Ownership;
import io.muster.agent.Partition;
import io.muster.agent.Workload;
import io.muster.client.Answers;
import io.muster.client.MusterAdmin;
import io.muster.client.ResourceSpec;
import io.muster.client.status.StatusWatch;
import io.muster.rpc.v1.JobInfo;
import io.muster.rpc.v1.ListBrokersRequest;
import io.muster.rpc.v1.ListJobsRequest;
import io.muster.rpc.v1.ListPartitionsRequest;
import io.muster.rpc.v1.ListResourcesRequest;
import io.muster.rpc.v1.ResourceInfo;
import io.muster.rpc.v1.RunJobRequest;
import io.muster.testkit.FakeOwnership;
import java.io.IOException;
import java.lang.reflect.Method;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executors;
import java.util.concurrent.Flow;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;
import org.springframework.beans.factory.FactoryBean;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.beans.factory.config.BeanFactoryPostProcessor;
import org.springframework.beans.factory.support.BeanDefinitionBuilder;
import org.springframework.beans.factory.support.BeanDefinitionRegistry;
import org.springframework.beans.factory.support.RootBeanDefinition;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.autoconfigure.task.TaskSchedulingAutoConfiguration;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.context.ApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Scope;
import org.springframework.scheduling.TaskScheduler;
import org.springframework.scheduling.annotation.Async;
import org.springframework.scheduling.annotation.EnableAsync;
import org.springframework.scheduling.annotation.EnableScheduling;
import org.springframework.scheduling.annotation.Scheduled;
import org.springframework.scheduling.annotation.ScheduledAnnotationBeanPostProcessor;
import org.springframework.scheduling.annotation.SchedulingConfigurer;
import org.springframework.scheduling.config.FixedDelayTask;
import org.springframework.scheduling.config.IntervalTask;
import org.springframework.scheduling.config.TaskManagementConfigUtils;

@Timeout(120)
@Tag("gate")
class ScheduledMethodsTest {
    private final Runs runs = new Runs();

    /** By method, the thread of its last run. */
    static final class Runs {
        final Map<String, String> threads = new ConcurrentHashMap<>();

        void add(String method) {
            threads.put(method, Thread.currentThread().getName());
        }

        void await(String... methods) {
            org.awaitility.Awaitility.await()
                    .atMost(Duration.ofSeconds(30))
                    .untilAsserted(() -> assertThat(threads).containsKeys(methods));
        }
    }

    @EnableScheduling
    @EnableAsync
    static class Scheduling {}

    record Local(Runs runs) {
        @Scheduled(fixedDelay = 20, initialDelay = 200)
        void local() {
            runs.add("local");
        }
    }

    record Often(Runs runs) {
        @Scheduled(fixedDelay = 20, scheduler = "muster")
        void run() {
            runs.add("often");
        }
    }

    record Jobs(Runs runs) {
        @Scheduled(cron = "0 0 0 29 2 *", scheduler = "muster")
        @Scheduled(cron = "${ticks}", scheduler = "muster")
        void cron() {
            runs.add("cron");
        }

        @Scheduled(cron = "@yearly", scheduler = "muster")
        void yearly() {
            runs.add("yearly");
        }

        @Scheduled(cron = "${off:-}", scheduler = "muster")
        void disabled() {
            runs.add("disabled");
        }

        @Scheduled(fixedDelayString = "PT1H", scheduler = "muster:hourly")
        void delay() {
            runs.add("delay");
        }

        @Scheduled(fixedRate = 100, initialDelay = 500, scheduler = "muster")
        void rate() {
            runs.add("rate");
        }

        @Scheduled(fixedRate = 1, initialDelay = 1, timeUnit = TimeUnit.HOURS, scheduler = "muster")
        void later() {
            runs.add("later");
        }

        @Scheduled(fixedDelay = 50, scheduler = "muster")
        void broken() throws IOException {
            throw new IOException("the mail server is down");
        }
    }

    private ApplicationContextRunner applications(Class<?>... beans) {
        ApplicationContextRunner runner = new ApplicationContextRunner()
                .withConfiguration(AutoConfigurations.of(
                        MusterAutoConfiguration.class,
                        MusterSchedulingAutoConfiguration.class,
                        TaskSchedulingAutoConfiguration.class))
                .withPropertyValues("muster.dev=true")
                .withBean(Scheduling.class)
                .withBean(Runs.class, () -> runs)
                .withBean(Local.class);
        for (Class<?> bean : beans) {
            runner = runner.withBean("jobs", bean);
        }
        return runner;
    }

    private static List<ResourceInfo> resources(ApplicationContext application) {
        return Answers.await(application
                        .getBean(Muster.class)
                        .admin()
                        .listResources(ListResourcesRequest.getDefaultInstance()))
                .getResourcesList();
    }

    @Test
    void eachKindOfScheduleRunsWithoutAnyOtherCode() {
        applications(Jobs.class)
                .withPropertyValues("ticks=* * * * * *", "muster.broker.tags.disk=ssd")
                .run(application -> {
                    runs.await("cron", "delay", "rate", "local");
                    Muster member = application.getBean(Muster.class);
                    await().untilAsserted(() -> assertThat(
                                    new StatusWatch(member.admin()).whole().getFindingsList())
                            .anyMatch(finding -> finding.getSentence()
                                    .contains("jobs.broken/0: java.io.IOException: the mail server is down")));

                    assertThat(runs.threads).containsOnlyKeys("cron", "delay", "rate", "local");
                    assertThat(runs.threads.get("local")).startsWith("scheduling-");
                    assertThat(runs.threads.get("cron")).startsWith("muster-scheduled-");
                    assertThat(application).getBeanNames(TaskScheduler.class).containsExactly("taskScheduler");
                    await().untilAsserted(() -> assertThat(resources(application))
                            .filteredOn(ResourceInfo::getHasCheckpoints)
                            .extracting(ResourceInfo::getName)
                            .containsExactlyInAnyOrder("jobs.cron", "jobs.yearly", "hourly", "jobs.later"));
                    assertThat(resources(application))
                            .as("a move or a pause waits for a run as long as a stop does")
                            .allMatch(resource -> resource.getFailures().getReleaseTimeoutMs() == 10_000)
                            .extracting(ResourceInfo::getName)
                            .hasSize(6)
                            .doesNotContain("jobs.disabled");
                    assertThat(Answers.await(member.admin().listBrokers(ListBrokersRequest.getDefaultInstance()))
                                    .getBrokers(0)
                                    .getTagsMap())
                            .containsKeys("disk", "muster.runs.hourly");
                });
    }

    record Fenced(AtomicLong epoch) {
        @Scheduled(cron = "@yearly", zone = "${zone:Asia/Tokyo}", scheduler = "muster")
        void run() throws Exception {
            ScheduledRun run = ScheduledRun.current();
            epoch.set(run.guard(run::epoch));
        }
    }

    @Test
    void anOperatorRunsAMethodWhichReadsItsEpoch() {
        AtomicLong epoch = new AtomicLong();
        applications().withBean("jobs", Fenced.class, () -> new Fenced(epoch)).run(application -> {
            MusterAdmin admin = application.getBean(Muster.class).admin();
            await().untilAsserted(() -> assertThat(Answers.await(admin.listJobs(ListJobsRequest.getDefaultInstance()))
                            .getJobsList())
                    .extracting(JobInfo::getActivity, job -> job.getState().getSchedule())
                    .containsExactly(tuple(JobInfo.Activity.IDLE, "cron @yearly (Asia/Tokyo)")));

            Answers.await(admin.runJob(
                    RunJobRequest.newBuilder().setResource("jobs.run").build()));

            long granted = Answers.await(admin.listPartitions(ListPartitionsRequest.getDefaultInstance()))
                    .getPartitions(0)
                    .getLeaderEpoch();
            await().until(() -> epoch.get() == granted);
        });
    }

    @Test
    void aTestGivesAMethodItsRun() {
        FakeOwnership ownership = FakeOwnership.of("jobs.run", 0, 7);
        ownership.end();

        ScheduledRun.runAs(ownership, () -> {
            assertThat(ScheduledRun.current().epoch()).isEqualTo(7);
            assertThatThrownBy(() -> ScheduledRun.current().guard(() -> true)).isInstanceOf(NotOwnerException.class);
        });

        assertThatThrownBy(ScheduledRun::current).hasMessageContaining("ScheduledRun.runAs");
    }

    record Calls(Set<String> resources) implements Workload {
        Calls() {
            this(ConcurrentHashMap.newKeySet());
        }

        @Override
        public void prepare(Partition partition) {
            resources.add(partition.resource());
        }

        @Override
        public void lead(Ownership ownership) {
            resources.add(ownership.partition().resource());
        }

        @Override
        public void release(Ownership ownership, Duration timeLeft) {}
    }

    abstract static class Import {
        private final Runs runs;

        Import(Runs runs) {
            this.runs = runs;
        }

        @Scheduled(fixedDelay = 20, scheduler = "muster")
        void run() {
            runs.add(getClass().getSimpleName());
        }
    }

    /** It gets a proxy, because a caller of its other method does not wait. */
    static class Prices extends Import {
        Prices(Runs runs) {
            super(runs);
        }

        @Async
        void refresh() {}
    }

    /** Makes the member join before this bean exists. */
    static class Stock extends Import {
        Stock(Runs runs, Muster member) {
            super(runs);
            await().until(() -> member.leaderOf("stock.run", 0).isPresent());
        }
    }

    @Test
    void workloadBeansKeepTheirResourcesAndAConfigurerKeepsOnlyTheLocalMethods() {
        Calls orders = new Calls();
        Calls audit = new Calls();
        ScheduledExecutorService own = Executors.newSingleThreadScheduledExecutor(task -> new Thread(task, "own"));
        applications()
                .withBean("prices", Prices.class)
                .withBean("stock", Stock.class)
                .withBean("orders", Workload.class, () -> orders)
                .withBean("audit", Workload.class, () -> audit)
                .withBean(ScheduledExecutorService.class, () -> own)
                .withBean(SchedulingConfigurer.class, () -> registrar -> registrar.setScheduler(own))
                .withBean(
                        MusterCustomizer.class,
                        () -> member -> member.resource("orders", ResourceSpec.of(1, 1))
                                .resource("audit", ResourceSpec.of(1, 1)))
                .run(application -> {
                    runs.await("Prices", "Stock", "local");
                    await().until(() ->
                            !orders.resources().isEmpty() && !audit.resources().isEmpty());

                    assertThat(orders.resources()).containsExactly("orders");
                    assertThat(audit.resources()).containsExactly("audit");
                    assertThat(runs.threads.get("local")).isEqualTo("own");
                    assertThat(runs.threads.get("Stock")).startsWith("muster-scheduled-");
                });
    }

    @Test
    void withMusterDisabledOnlyTheOtherMethodsRun() {
        ScheduledExecutorService own = Executors.newSingleThreadScheduledExecutor(task -> new Thread(task, "own"));
        applications(Often.class)
                .withPropertyValues("muster.enabled=false")
                .withBean(ScheduledExecutorService.class, () -> own)
                .run(application -> {
                    runs.await("local");
                    assertThat(runs.threads).containsExactly(Map.entry("local", "own"));
                    assertThat(application).doesNotHaveBean(Muster.class);
                });
    }

    static class Off {
        @Scheduled(cron = "-", scheduler = "muster")
        void run() {}
    }

    @Test
    void aNodeThatRunsNoMethodIsStillAMember() {
        ApplicationContextRunner withoutScheduling = new ApplicationContextRunner()
                .withConfiguration(
                        AutoConfigurations.of(MusterAutoConfiguration.class, MusterSchedulingAutoConfiguration.class))
                .withPropertyValues("muster.dev=true")
                .withBean(Often.class, () -> new Often(runs));
        for (ApplicationContextRunner runner : List.of(applications(Off.class), withoutScheduling)) {
            runner.run(application -> {
                Muster member = application.getBean(Muster.class);
                assertThat(Answers.await(member.admin().listBrokers())
                                .getBrokers(0)
                                .getWorkload()
                                .getNone())
                        .isTrue();
            });
        }
    }

    /** As a test replaces a bean with a mock. */
    @Test
    void aBeanThatSpringDoesNotProcessIsNoError() {
        applications(Often.class)
                .withPropertyValues("muster.enabled=false")
                .withBean(
                        BeanFactoryPostProcessor.class, () -> beans -> beans.registerSingleton("jobs", new Often(runs)))
                .run(application -> {
                    runs.await("local");
                    assertThat(runs.threads).containsOnlyKeys("local");
                });
    }

    @Test
    void aMockDoesNotTakeTheTaskOfAnotherBeanWithItsMethod() {
        Runs ofMock = new Runs();
        applications(Often.class)
                .withBean("real", Often.class)
                .withBean(
                        BeanFactoryPostProcessor.class,
                        () -> beans -> beans.registerSingleton("jobs", new Often(ofMock)))
                .run(application -> runs.await("often"));
        assertThat(ofMock.threads).isEmpty();
    }

    @Test
    void anApplicationWithoutSuchAMethodIsNoMember() {
        applications().run(application -> {
            runs.await("local");
            assertThat(application).doesNotHaveBean(Muster.class);
        });
    }

    static class Injected {
        @Autowired
        @Nullable
        Runs runs;
    }

    /** Spring must create it to learn its type. */
    record Client<T>(Injected service) implements FactoryBean<T> {
        @Override
        public @Nullable T getObject() {
            return null;
        }

        @Override
        public Class<?> getObjectType() {
            return StringBuilder.class;
        }
    }

    @Test
    void anApplicationWithoutSuchAMethodKeepsItsBeansAsTheyAre() {
        applications()
                .withBean("service", Injected.class)
                .withInitializer(context -> ((BeanDefinitionRegistry) context)
                        .registerBeanDefinition(
                                "client",
                                BeanDefinitionBuilder.genericBeanDefinition(Client.class)
                                        .addConstructorArgReference("service")
                                        .getBeanDefinition()))
                .run(application -> {
                    assertThat(application.getBean(Injected.class).runs).isSameAs(runs);
                    assertThat(application).doesNotHaveBean(SchedulingConfigurer.class);
                });
    }

    static class Once {
        @Scheduled(initialDelay = 1, scheduler = "muster")
        void run() {}
    }

    static class Asynchronous {
        @Async
        @Scheduled(cron = "@daily", scheduler = "muster")
        void run() {}
    }

    static class Reactive {
        @Scheduled(cron = "@daily", scheduler = "muster")
        Flow.Publisher<String> run() {
            return subscriber -> {};
        }
    }

    static class Mixed {
        @Scheduled(cron = "@daily", scheduler = "muster")
        @Scheduled(fixedDelay = 1000, scheduler = "muster")
        void run() {}
    }

    static class SameName {
        @Scheduled(cron = "@daily", scheduler = "muster:report")
        void one() {}

        @Scheduled(cron = "@daily", scheduler = "muster:report")
        void other() {}
    }

    static class Prototype {
        @Bean
        @Scope("prototype")
        Often often(Runs runs) {
            return new Often(runs);
        }
    }

    static class Hidden {
        @Bean
        Object often(Runs runs) {
            return new Often(runs);
        }
    }

    static class Wrapping {
        @Bean
        Often often(Runs runs) {
            return new Often(runs);
        }

        @Bean
        SchedulingConfigurer tracing() {
            return registrar -> {
                List<IntervalTask> wrapped = new ArrayList<>();
                for (IntervalTask task : registrar.getFixedDelayTaskList()) {
                    wrapped.add(new FixedDelayTask(task.getRunnable()::run, task.getIntervalDuration(), Duration.ZERO));
                }
                registrar.setFixedDelayTasksList(wrapped);
            };
        }
    }

    static Stream<Arguments> unsupported() {
        return Stream.of(
                Arguments.of(Once.class, "the method run of the bean 'jobs': it does not repeat"),
                Arguments.of(Asynchronous.class, "it is @Async"),
                Arguments.of(Reactive.class, "it is reactive"),
                Arguments.of(Mixed.class, "must all be cron expressions"),
                Arguments.of(SameName.class, "has the name report too"),
                Arguments.of(Prototype.class, "its bean is not a singleton"),
                Arguments.of(Hidden.class, "Often.run: no bean definition shows this method"),
                Arguments.of(Wrapping.class, "a SchedulingConfigurer has replaced or removed its task"));
    }

    @ParameterizedTest
    @MethodSource("unsupported")
    void theStartFailsWithTheReasonAndNothingRuns(Class<?> bean, String reason) {
        applications(bean)
                .withPropertyValues("muster.enabled=false")
                .run(application -> assertThat(application).getFailure().hasStackTraceContaining(reason));
        assertThat(runs.threads).isEmpty();
    }

    static class WrappingProcessor extends ScheduledAnnotationBeanPostProcessor {
        @Override
        protected Runnable createRunnable(Object target, Method method, @Nullable String qualifier) {
            return super.createRunnable(target, method, qualifier)::run;
        }
    }

    @Test
    void aProcessorThatHidesTheSchedulerOfATaskFailsTheStart() {
        applications(Often.class)
                .withPropertyValues("muster.enabled=false")
                .withBean(BeanFactoryPostProcessor.class, () -> beans -> {
                    BeanDefinitionRegistry registry = (BeanDefinitionRegistry) beans;
                    String name = TaskManagementConfigUtils.SCHEDULED_ANNOTATION_PROCESSOR_BEAN_NAME;
                    registry.removeBeanDefinition(name);
                    registry.registerBeanDefinition(name, new RootBeanDefinition(WrappingProcessor.class));
                })
                .run(application -> assertThat(application)
                        .getFailure()
                        .hasStackTraceContaining("the method run of the bean 'jobs': a subclass of"));
        assertThat(runs.threads).isEmpty();
    }

    static class BadName {
        @Scheduled(cron = "@daily", scheduler = "muster:daily report")
        void run() {}
    }

    @Test
    void aBadOrTakenNameFailsBeforeTheJoin() {
        applications(BadName.class)
                .run(application -> assertThat(application)
                        .getFailure()
                        .hasStackTraceContaining("bean 'jobs'. The name 'daily report' is invalid"));
        applications(Often.class)
                .withBean("jobs.run", Workload.class, Calls::new)
                .run(application -> assertThat(application)
                        .getFailure()
                        .hasStackTraceContaining("a Workload bean has the name jobs.run too"));
    }

    @Test
    void aMemberOfTheApplicationsOwnWouldNeverRunTheMethods() {
        applications(Often.class)
                .withBean(Muster.class, () -> Muster.builder().dev().join())
                .run(application ->
                        assertThat(application).getFailure().hasStackTraceContaining("defines its own Muster bean"));
    }
}
