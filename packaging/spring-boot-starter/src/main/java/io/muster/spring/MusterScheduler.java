package io.muster.spring;

import io.muster.Muster;
import io.muster.logging.SafeLogger;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.springframework.beans.factory.DisposableBean;
import org.springframework.beans.factory.SmartInitializingSingleton;
import org.springframework.beans.factory.config.BeanFactoryPostProcessor;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.beans.factory.config.EmbeddedValueResolver;
import org.springframework.core.env.Environment;
import org.springframework.scheduling.SchedulingAwareRunnable;
import org.springframework.scheduling.annotation.SchedulingConfigurer;
import org.springframework.scheduling.concurrent.CustomizableThreadFactory;
import org.springframework.scheduling.config.ScheduledTaskRegistrar;
import org.springframework.scheduling.config.Task;

/**
 * Takes the methods that name Muster's scheduler away from Spring, and makes each a singleton of the member. It is no {@code TaskScheduler}
 * bean: one of those could become the application's default, and a {@link SchedulingConfigurer} could bypass it. For the thread that starts the
 * application.
 */
final class MusterScheduler implements BeanFactoryPostProcessor, SmartInitializingSingleton, DisposableBean {
    private static final SafeLogger LOG = SafeLogger.of(MusterScheduler.class);

    private final Environment environment;
    private final Map<ScheduledMethod, MethodTasks> tasks = new LinkedHashMap<>();
    private final ScheduledThreadPoolExecutor threads = new ScheduledThreadPoolExecutor(0);
    private @Nullable ConfigurableListableBeanFactory beans;
    private List<ScheduledMethod> methods = List.of();
    /** Null until the starter creates the member. */
    private volatile @Nullable Map<ScheduledMethod, DeferredWorkload> declared;

    MusterScheduler(Environment environment) {
        this.environment = environment;
    }

    @Override
    public void postProcessBeanFactory(ConfigurableListableBeanFactory factory) {
        beans = factory;
        methods = ScheduledMethod.findAll(factory, environment);
        methods.forEach(method -> method.checkSupported(factory));
        Map<String, ScheduledMethod> byName = new HashMap<>();
        for (ScheduledMethod method : methods) {
            ScheduledMethod other = byName.put(method.resource(), method);
            if (other != null) {
                throw nameIsTaken(method, other.toString());
            }
        }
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
        for (ScheduledMethod method : methods) {
            tasks.put(
                    method,
                    new MethodTasks(method, beans().getBean(method.bean()), new EmbeddedValueResolver(beans())));
        }
        // Among configurers of the lowest precedence, Spring calls a registered singleton after those with a
        // definition.
        beans().registerSingleton("musterSchedulingConfigurer", (SchedulingConfigurer) this::takeOver);
    }

    private void takeOver(ScheduledTaskRegistrar registrar) {
        List<String> taken = new ArrayList<>();
        take(registrar.getCronTaskList(), registrar::setCronTasksList, taken);
        take(registrar.getFixedDelayTaskList(), registrar::setFixedDelayTasksList, taken);
        take(registrar.getFixedRateTaskList(), registrar::setFixedRateTasksList, taken);
        take(registrar.getTriggerTaskList(), registrar::setTriggerTasksList, taken);
        tasks.forEach((method, own) -> own.tasks().forEach(task -> {
            if (!taken.remove(task.toString())) {
                throw method.unsupported(
                        "a SchedulingConfigurer has replaced or removed its task, and could run it on every node."
                                + " Let the configurer keep the tasks whose qualifier starts with \"muster\"");
            }
        }));
        if (!taken.isEmpty()) {
            throw new IllegalStateException(
                    "Muster cannot schedule " + taken.get(0)
                            + ": no bean definition shows this method. Declare the bean with its class, not with an interface or a supertype.");
        }
        start(registrar);
    }

    private <T extends Task> void take(List<T> all, Consumer<List<T>> replace, List<String> taken) {
        List<T> others = new ArrayList<>();
        for (T task : all) {
            if (task.getRunnable() instanceof SchedulingAwareRunnable runnable
                    && ScheduledMethod.isMuster(runnable.getQualifier(), environment)) {
                taken.add(task.toString());
            } else {
                others.add(task);
            }
        }
        if (others.size() < all.size()) {
            replace.accept(others);
        }
    }

    private void start(ScheduledTaskRegistrar registrar) {
        Map<ScheduledMethod, DeferredWorkload> jobs = declared;
        if (methods.isEmpty()) {
            return;
        }
        if (jobs == null && beans().getBeanNamesForType(Muster.class, true, false).length > 0) {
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
        jobs.forEach((method, job) -> job.start(
                Objects.requireNonNull(tasks.get(method)).workload(threads, registrar.getObservationRegistry())));
    }

    @Override
    public void destroy() {
        threads.shutdownNow();
    }
}
