package io.muster.spring;

import io.muster.Muster;
import io.muster.logging.SafeLogger;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.springframework.beans.factory.DisposableBean;
import org.springframework.beans.factory.SmartInitializingSingleton;
import org.springframework.beans.factory.config.BeanFactoryPostProcessor;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.beans.factory.config.EmbeddedValueResolver;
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
    private List<ScheduledMethod> methods = List.of();
    /** Null until the starter creates the member. */
    private volatile @Nullable Map<ScheduledMethod, DeferredWorkload> declared;

    @Override
    public void setEnvironment(Environment environment) {
        this.environment = environment;
    }

    @Override
    public void postProcessBeanFactory(ConfigurableListableBeanFactory factory) {
        beans = factory;
        methods = ScheduledMethod.findAll(factory, environment);
        if (!methods.isEmpty() && processors().isEmpty()) {
            LOG.warn("The application lacks @EnableScheduling, so it does not run {}", methods);
            methods = List.of();
        }
        methods.forEach(method -> method.checkSupported(factory));
        Map<String, ScheduledMethod> byName = new HashMap<>();
        for (ScheduledMethod method : methods) {
            ScheduledMethod other = byName.put(method.resource(), method);
            if (other != null) {
                throw nameIsTaken(method, other.toString());
            }
        }
    }

    /** Empty without {@code @EnableScheduling}. The bean's name differs between Spring 6 and 7. */
    private List<String> processors() {
        return List.of(beans().getBeanNamesForType(ScheduledAnnotationBeanPostProcessor.class, false, false));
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
        for (ScheduledMethod method : methods) {
            if (workloads.contains(method.resource())) {
                throw nameIsTaken(method, "a Workload bean");
            }
            if (!method.isDisabled(new EmbeddedValueResolver(beans()))) {
                DeferredWorkload job = new DeferredWorkload();
                try {
                    member.singleton(method.resource(), job);
                } catch (IllegalArgumentException e) {
                    throw new IllegalStateException("Muster cannot schedule " + method + ". " + e.getMessage(), e);
                }
                jobs.put(method, job);
            }
        }
        declared = jobs;
    }

    @Override
    public void afterSingletonsInstantiated() {
        if (processors().isEmpty()) {
            return;
        }
        methods.forEach(method -> beans().getBean(method.bean())); // Spring knows no task of a lazy bean yet
        List<Task> ours = processors().stream()
                .flatMap(name -> beans().getBean(name, ScheduledTaskHolder.class).getScheduledTasks().stream())
                .map(ScheduledTask::getTask)
                .filter(task -> task.getRunnable() instanceof SchedulingAwareRunnable runnable
                        && ScheduledMethod.isMuster(runnable.getQualifier(), environment))
                .toList();
        if (methods.isEmpty() && ours.isEmpty()) {
            return;
        }
        readTasks(ours.stream().map(Task::toString).collect(Collectors.toCollection(ArrayList::new)));
        // Among configurers of the lowest precedence, Spring calls a registered singleton after those with a
        // definition.
        beans().registerSingleton("musterSchedulingConfigurer", (SchedulingConfigurer) registrar -> {
            takeAll(ours, registrar);
            start(registrar);
        });
    }

    /** @param unread the names of Spring's tasks */
    private void readTasks(List<String> unread) {
        // Beans that inherit a method have tasks of the same name, which a mock among them must not take.
        List<ScheduledMethod> mocksLast = methods.stream()
                .sorted(Comparator.comparing(method -> !hasTasks(beans().getBean(method.bean()))))
                .toList();
        for (ScheduledMethod method : mocksLast) {
            Object bean = beans().getBean(method.bean());
            MethodTasks own = new MethodTasks(method.of(bean, environment), bean, new EmbeddedValueResolver(beans()));
            // Spring does not schedule a bean that a test has replaced with a mock.
            if (own.tasks().stream()
                            .filter(task -> unread.remove(task.toString()))
                            .count()
                    > 0) {
                tasks.put(method, own);
            } else if (!own.tasks().isEmpty() && hasTasks(bean)) {
                throw method.unsupported(
                        "a subclass of ScheduledAnnotationBeanPostProcessor has replaced or removed its task, and could run it on every node."
                                + " Let it keep the tasks whose qualifier starts with \"muster\"");
            }
        }
        if (!unread.isEmpty()) {
            throw new IllegalStateException(
                    "Muster cannot schedule " + unread.get(0)
                            + ": no bean definition shows this method. Declare the bean with its class, not with an interface or a supertype.");
        }
    }

    private boolean hasTasks(Object bean) {
        return processors().stream()
                .map(name -> beans().getBean(name, ScheduledAnnotationBeanPostProcessor.class))
                .anyMatch(processor -> processor.requiresDestruction(bean));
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
        if (jobs == null && beans().getBeanNamesForType(MemberLifecycle.class, true, false).length > 0) {
            throw methods.get(0)
                    .unsupported("the application defines its own Muster bean. Remove it, and use a MusterCustomizer");
        }
        if (jobs == null) {
            LOG.info(
                    "Muster is disabled, so these scheduled methods do not run: {}",
                    methods.stream().map(ScheduledMethod::resource).toList());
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
                job.start(own.workload(threads, registrar.getObservationRegistry()));
            }
        });
    }

    @Override
    public void destroy() {
        threads.shutdownNow();
    }
}
