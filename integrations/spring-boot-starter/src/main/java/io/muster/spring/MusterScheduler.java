package io.muster.spring;

import io.muster.InternalBuilder;
import io.muster.Muster;
import io.muster.agent.Workload;
import io.muster.logging.SafeLogger;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.springframework.beans.factory.DisposableBean;
import org.springframework.beans.factory.SmartInitializingSingleton;
import org.springframework.beans.factory.config.BeanFactoryPostProcessor;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.beans.factory.config.EmbeddedValueResolver;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionEvaluationReport;
import org.springframework.context.EnvironmentAware;
import org.springframework.core.env.Environment;
import org.springframework.core.env.StandardEnvironment;
import org.springframework.scheduling.SchedulingAwareRunnable;
import org.springframework.scheduling.annotation.ScheduledAnnotationBeanPostProcessor;
import org.springframework.scheduling.annotation.SchedulingConfigurer;
import org.springframework.scheduling.concurrent.CustomizableThreadFactory;
import org.springframework.scheduling.config.ScheduledTask;
import org.springframework.scheduling.config.ScheduledTaskHolder;
import org.springframework.scheduling.config.ScheduledTaskRegistrar;
import org.springframework.scheduling.config.Task;
import org.springframework.util.ClassUtils;
import org.springframework.util.StringValueResolver;

/**
 * Takes the methods that name Muster's scheduler away from Spring, and makes each a singleton of the member. It is no {@code TaskScheduler}
 * bean: one of those could become the application's default, and a {@link SchedulingConfigurer} could bypass it. For the thread that starts the
 * application.
 */
final class MusterScheduler
        implements BeanFactoryPostProcessor, EnvironmentAware, SmartInitializingSingleton, DisposableBean {
    private static final SafeLogger LOG = SafeLogger.of(MusterScheduler.class);

    private Environment environment = new StandardEnvironment();
    private final Map<ScheduledMethod, MethodTasks> tasks = new LinkedHashMap<>();
    private final ScheduledThreadPoolExecutor threads = new ScheduledThreadPoolExecutor(0);
    private @Nullable ConfigurableListableBeanFactory beans;
    private @Nullable ProcessedBeans processed;
    private Map<String, Class<?>> types = Map.of();
    private @Nullable List<ScheduledMethod> methods;
    /** Null until the starter creates the member. */
    private volatile @Nullable Map<ScheduledMethod, DeferredWorkload> declared;

    private volatile CompletionStage<?> namesAccepted = new CompletableFuture<>();

    @Override
    public void setEnvironment(Environment environment) {
        this.environment = environment;
    }

    @Override
    public void postProcessBeanFactory(ConfigurableListableBeanFactory factory) {
        beans = factory;
        types = ScheduledMethod.typesOf(factory);
        if (!processors(factory).isEmpty()) {
            processed = new ProcessedBeans(values());
            factory.addBeanPostProcessor(processed);
        }
    }

    /** Empty without {@code @EnableScheduling}. The bean's name differs between Spring 6 and 7. */
    static List<String> processors(ConfigurableListableBeanFactory beans) {
        return List.of(beans.getBeanNamesForType(ScheduledAnnotationBeanPostProcessor.class, false, false));
    }

    /** Resolves the attributes of an annotation as Spring does. */
    private StringValueResolver values() {
        return new EmbeddedValueResolver(beans());
    }

    /** Found at the first use: an expression may refer to a bean, which must not be created before the post-processors. */
    private List<ScheduledMethod> methods() {
        if (methods == null) {
            methods = findMethods();
        }
        return methods;
    }

    private List<ScheduledMethod> findMethods() {
        List<ScheduledMethod> found = ScheduledMethod.findAll(types, values());
        if (!found.isEmpty() && processed == null) {
            LOG.warn("The application lacks @EnableScheduling, so it does not run {}", found);
            return List.of();
        }
        found.forEach(method -> method.checkSupported(beans()));
        Map<String, ScheduledMethod> byName = new HashMap<>();
        for (ScheduledMethod method : found) {
            ScheduledMethod other = byName.put(method.resource(), method);
            if (other != null) {
                throw nameIsTaken(method, other.toString());
            }
        }
        return found;
    }

    private static IllegalStateException nameIsTaken(ScheduledMethod method, String other) {
        return method.unsupported(
                other + " has the name " + method.resource() + " too. Choose another with scheduler = \"muster:NAME\"");
    }

    private ConfigurableListableBeanFactory beans() {
        return Objects.requireNonNull(beans);
    }

    /** @param workloads the names of the application's workload beans */
    void declareOn(Muster.Builder member, Set<String> workloads) {
        Map<ScheduledMethod, DeferredWorkload> jobs = new LinkedHashMap<>();
        Map<String, String> derived = new HashMap<>();
        for (ScheduledMethod method : methods()) {
            if (workloads.contains(method.resource())) {
                throw nameIsTaken(method, "a Workload bean");
            }
            if (!method.isDisabled(values())) {
                DeferredWorkload job = new DeferredWorkload();
                try {
                    member.singleton(method.resource(), job);
                } catch (IllegalArgumentException e) {
                    throw new IllegalStateException("Muster cannot schedule " + method + ". " + e.getMessage(), e);
                }
                jobs.put(method, job);
                if (method.hasDerivedName(values())) {
                    derived.put(
                            method.resource(),
                            ClassUtils.getUserClass(method.type()).getName());
                }
            }
        }
        namesAccepted =
                InternalBuilder.deriveNames(member, environment.getProperty("spring.application.name", ""), derived);
        declared = jobs;
    }

    @Override
    public void afterSingletonsInstantiated() {
        List<ScheduledMethod> known = methods();
        if (processed == null) {
            return;
        }
        known.forEach(method -> beans().getBean(method.bean())); // Spring knows no task of a lazy bean yet
        Map<String, Set<Class<?>>> instances = processed.seal();
        instances.forEach((bean, classes) -> classes.forEach(type -> checkKnown(bean, type)));
        List<Task> ours = processors(beans()).stream()
                .flatMap(name -> beans().getBean(name, ScheduledTaskHolder.class).getScheduledTasks().stream())
                .map(ScheduledTask::getTask)
                .filter(task -> task.getRunnable() instanceof SchedulingAwareRunnable runnable
                        && ScheduledMethod.isMuster(runnable.getQualifier(), values()))
                .toList();
        if (known.isEmpty() && ours.isEmpty()) {
            return;
        }
        readTasks(
                instances.keySet(), ours.stream().map(Task::toString).collect(Collectors.toCollection(ArrayList::new)));
        // Among configurers of the lowest precedence, Spring calls a registered singleton after those with a
        // definition.
        beans().registerSingleton("musterSchedulingConfigurer", (SchedulingConfigurer) registrar -> {
            takeAll(ours, registrar);
            GuardedScheduler.install(registrar, values());
            start(registrar);
        });
    }

    /** Spring's tasks do not show a method whose task a subclass of its processor has replaced. */
    private void checkKnown(String bean, Class<?> type) {
        for (ScheduledMethod found : ScheduledMethod.findAll(bean, type, values())) {
            String name = found.method().getName();
            boolean isKnown = methods().stream()
                    .anyMatch(known -> known.bean().equals(bean)
                            && known.method().getName().equals(name));
            if (!isKnown && !found.isDisabled(values())) {
                throw notDefined(type.getName() + "." + name);
            }
        }
    }

    private static IllegalStateException notDefined(String method) {
        return new IllegalStateException(
                "Muster cannot schedule " + method
                        + ": no bean definition shows this method. Declare the bean with its class, not with an interface or a supertype.");
    }

    /**
     * @param instances the beans that Spring has processed; it does not schedule one that a test has replaced with a mock
     * @param unread the names of Spring's tasks
     */
    private void readTasks(Set<String> instances, List<String> unread) {
        for (ScheduledMethod method : methods()) {
            if (!instances.contains(method.bean())) {
                continue;
            }
            Object bean = beans().getBean(method.bean());
            MethodTasks own = new MethodTasks(method.of(bean, values()), bean, values());
            for (Task task : own.tasks()) {
                if (!unread.remove(task.toString())) {
                    throw method.unsupported(
                            "a subclass of ScheduledAnnotationBeanPostProcessor has replaced or removed its task, and could run it on every node."
                                    + " Let it keep the tasks whose qualifier starts with \"muster\". Without such a subclass, a"
                                    + " BeanPostProcessor has created the bean before Spring could schedule it; inject it lazily there");
                }
                tasks.put(method, own);
            }
        }
        if (!unread.isEmpty()) {
            throw notDefined(unread.get(0));
        }
    }

    private static void takeAll(List<Task> ours, ScheduledTaskRegistrar registrar) {
        List<Task> missing = new ArrayList<>(ours);
        take(missing, registrar.getCronTaskList(), registrar::setCronTasksList);
        take(missing, registrar.getFixedDelayTaskList(), registrar::setFixedDelayTasksList);
        take(missing, registrar.getFixedRateTaskList(), registrar::setFixedRateTasksList);
        if (!missing.isEmpty()) {
            throw new IllegalStateException("Muster cannot schedule " + missing.get(0)
                    + ": a SchedulingConfigurer has replaced or removed its task, and could run it on every node."
                    + " Let the configurer keep the tasks whose qualifier starts with \"muster\".");
        }
    }

    private static <T extends Task> void take(List<Task> wanted, List<T> registered, Consumer<List<T>> replace) {
        List<T> others = new ArrayList<>(registered);
        if (others.removeIf(wanted::remove)) {
            replace.accept(others);
        }
    }

    private void start(ScheduledTaskRegistrar registrar) {
        Map<ScheduledMethod, DeferredWorkload> jobs = declared;
        if (jobs == null) {
            checkMayRest();
            LOG.info(
                    "This context starts no Muster member, so these scheduled methods do not run: {}",
                    methods().stream().map(ScheduledMethod::resource).toList());
            return;
        }
        CustomizableThreadFactory factory = new CustomizableThreadFactory("muster-scheduled-");
        factory.setDaemon(true);
        threads.setThreadFactory(task -> {
            Thread thread = factory.newThread(task);
            thread.setContextClassLoader(beans().getBeanClassLoader());
            return thread;
        });
        threads.setCorePoolSize(jobs.size());
        jobs.forEach((method, job) -> {
            MethodTasks own = tasks.get(method);
            if (own == null) {
                LOG.warn("Spring has not scheduled {}, so it does not run while this node has it", method);
            } else {
                Workload workload = own.workload(threads, registrar.getObservationRegistry());
                var unused = namesAccepted.thenRun(() -> job.start(workload));
            }
        });
    }

    /** @throws IllegalStateException unless the application has chosen to start no member */
    private void checkMayRest() {
        if (beans().getBeanNamesForType(MemberLifecycle.class, true, false).length > 0) {
            throw methods()
                    .get(0)
                    .unsupported("the application defines its own Muster bean. Remove it, and use a MusterCustomizer");
        }
        boolean isTestSlice =
                !environment.getProperty(EnableAutoConfiguration.ENABLED_OVERRIDE_PROPERTY, Boolean.class, true);
        boolean isExcluded = ConditionEvaluationReport.get(beans())
                .getExclusions()
                .contains(MusterAutoConfiguration.class.getName());
        if (!tasks.isEmpty() && MemberProperties.isEnabled(environment) && !isTestSlice && !isExcluded) {
            throw tasks.keySet()
                    .iterator()
                    .next()
                    .unsupported(
                            "MusterAutoConfiguration did not see it, so this context starts no member. Enable auto-configuration,"
                                    + " and declare the bean before it, as with @AutoConfiguration(before = MusterAutoConfiguration.class)."
                                    + " Its scheduler attribute may use the Environment, but no bean and no placeholder configurer."
                                    + " To start without such methods, set muster.enabled=false");
        }
    }

    @Override
    public void destroy() {
        threads.shutdownNow();
    }
}
