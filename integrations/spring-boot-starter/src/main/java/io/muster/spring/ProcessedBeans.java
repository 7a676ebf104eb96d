package io.muster.spring;

import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ScheduledExecutorService;
import org.jspecify.annotations.Nullable;
import org.springframework.aop.framework.AopInfrastructureBean;
import org.springframework.aop.framework.AopProxyUtils;
import org.springframework.beans.factory.config.BeanPostProcessor;
import org.springframework.scheduling.TaskScheduler;
import org.springframework.util.StringValueResolver;

/**
 * Sees each bean before Spring schedules its methods. A member declares its jobs once, so after {@link #seal} a bean with a method for Muster
 * cannot be created. Thread-safe.
 */
final class ProcessedBeans implements BeanPostProcessor {
    private final StringValueResolver values;
    private final Map<String, Set<Class<?>>> early = new ConcurrentHashMap<>();
    private final Set<Class<?>> withoutJobs = ConcurrentHashMap.newKeySet();
    private boolean isSealed;

    ProcessedBeans(StringValueResolver values) {
        this.values = values;
    }

    @Override
    public Object postProcessAfterInitialization(Object bean, @Nullable String name) {
        if (bean instanceof AopInfrastructureBean
                || bean instanceof TaskScheduler
                || bean instanceof ScheduledExecutorService) {
            return bean; // Spring schedules no method of these
        }
        Class<?> type = AopProxyUtils.ultimateTargetClass(bean);
        if (!withoutJobs.contains(type) && !addIfEarly(String.valueOf(name), type)) {
            for (ScheduledMethod method : ScheduledMethod.findAll(String.valueOf(name), type, values)) {
                if (!method.isDisabled(values)) {
                    throw method.unsupported(
                            "this instance is created after the application's singletons, when its jobs are already declared."
                                    + " Make it a singleton bean, and declare it with its class, not with an interface or a supertype");
                }
            }
            withoutJobs.add(type);
        }
        return bean;
    }

    private synchronized boolean addIfEarly(String name, Class<?> type) {
        if (!isSealed) {
            early.computeIfAbsent(name, key -> ConcurrentHashMap.newKeySet()).add(type);
        }
        return !isSealed;
    }

    /** Returns the classes of the beans so far, by name. A factory bean has two, and a mock that a test has registered has none. */
    synchronized Map<String, Set<Class<?>>> seal() {
        isSealed = true;
        Map<String, Set<Class<?>>> processed = Map.copyOf(early);
        early.clear();
        return processed;
    }
}
