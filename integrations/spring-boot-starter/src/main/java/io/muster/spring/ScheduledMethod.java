package io.muster.spring;

import java.lang.reflect.Method;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.springframework.aop.framework.AopProxyUtils;
import org.springframework.aop.support.AopUtils;
import org.springframework.beans.BeansException;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.core.MethodIntrospector;
import org.springframework.core.ReactiveAdapterRegistry;
import org.springframework.core.annotation.AnnotatedElementUtils;
import org.springframework.core.annotation.AnnotationUtils;
import org.springframework.scheduling.annotation.Async;
import org.springframework.scheduling.annotation.Scheduled;
import org.springframework.scheduling.annotation.Schedules;
import org.springframework.util.StringValueResolver;

/**
 * A method of a bean that names Muster's scheduler.
 *
 * @param annotations those that name it
 * @param resource the name of the job in the cluster
 */
record ScheduledMethod(String bean, Class<?> type, Method method, List<Scheduled> annotations, String resource) {
    private static final String SCHEDULER = "muster";
    private static final String NAMED = SCHEDULER + ":";

    /** The type of each bean. Reads only bean definitions: the member may join before the beans exist, and must know its jobs by then. */
    static Map<String, Class<?>> typesOf(ConfigurableListableBeanFactory beans) {
        Map<String, Class<?>> types = new LinkedHashMap<>();
        for (String bean : beans.getBeanDefinitionNames()) {
            Class<?> type = typeOf(bean, beans);
            if (type != null) {
                types.put(bean, type);
            }
        }
        return types;
    }

    /** In the order of their names. */
    static List<ScheduledMethod> findAll(Map<String, Class<?>> types, StringValueResolver values) {
        return types.entrySet().stream()
                .flatMap(bean -> findAll(bean.getKey(), bean.getValue(), values).stream())
                .sorted(Comparator.comparing(ScheduledMethod::resource))
                .toList();
    }

    static List<ScheduledMethod> findAll(String bean, Class<?> type, StringValueResolver values) {
        List<ScheduledMethod> found = new ArrayList<>();
        annotated(type, values).forEach((method, annotations) -> {
            String resource = chosenName(annotations, values)
                    .orElse((bean + "." + method.getName()).replaceAll("[^a-zA-Z0-9._-]", "_"));
            found.add(new ScheduledMethod(bean, type, method, annotations, resource));
        });
        return found;
    }

    private static @Nullable Class<?> typeOf(String bean, ConfigurableListableBeanFactory beans) {
        try {
            return beans.getBeanDefinition(bean).isAbstract() ? null : beans.getType(bean, false);
        } catch (RuntimeException | LinkageError e) {
            return null; // Spring reports this if the bean is ever created
        }
    }

    private static Map<Method, List<Scheduled>> annotated(Class<?> type, StringValueResolver values) {
        if (!AnnotationUtils.isCandidateClass(type, List.of(Scheduled.class, Schedules.class))) {
            return Map.of();
        }
        MethodIntrospector.MetadataLookup<List<Scheduled>> lookup = method -> {
            List<Scheduled> ours = annotationsOf(method, values);
            return ours.isEmpty() ? null : ours;
        };
        try {
            return MethodIntrospector.selectMethods(type, lookup);
        } catch (IllegalStateException | LinkageError e) {
            return Map.of(); // it refers to a missing class
        }
    }

    private static List<Scheduled> annotationsOf(Method method, StringValueResolver values) {
        return AnnotatedElementUtils.getMergedRepeatableAnnotations(method, Scheduled.class, Schedules.class).stream()
                .filter(annotation -> isMuster(annotation.scheduler(), values))
                .toList();
    }

    /** As the bean itself has it: its class may override the method of its declared type. */
    ScheduledMethod of(Object instance, StringValueResolver values) {
        Class<?> actual = AopProxyUtils.ultimateTargetClass(instance);
        Method specific = AopUtils.getMostSpecificMethod(method, actual);
        return new ScheduledMethod(bean, actual, specific, annotationsOf(specific, values), resource);
    }

    static boolean isMuster(@Nullable String scheduler, StringValueResolver values) {
        String resolved = resolve(scheduler, values);
        return resolved.equals(SCHEDULER) || resolved.startsWith(NAMED);
    }

    /** Beside a configurer that sets a scheduler, Spring never resolves the attribute. So a failure must not affect the methods of others. */
    private static String resolve(@Nullable String scheduler, StringValueResolver values) {
        if (scheduler == null || scheduler.isEmpty()) {
            return "";
        }
        try {
            return Objects.requireNonNullElse(values.resolveStringValue(scheduler), "");
        } catch (IllegalArgumentException | BeansException e) {
            return scheduler;
        }
    }

    private static Optional<String> chosenName(List<Scheduled> annotations, StringValueResolver values) {
        return annotations.stream()
                .map(annotation -> resolve(annotation.scheduler(), values))
                .filter(scheduler -> scheduler.startsWith(NAMED))
                .map(scheduler -> scheduler.substring(NAMED.length()))
                .findFirst();
    }

    /** True if its job is named after the bean and the method. */
    boolean hasDerivedName(StringValueResolver values) {
        return chosenName(annotations, values).isEmpty();
    }

    /** @throws IllegalStateException if it cannot run once in the cluster */
    void checkSupported(ConfigurableListableBeanFactory beans) {
        if (!beans.getMergedBeanDefinition(bean).isSingleton()) {
            throw unsupported("its bean is not a singleton. Move the method to one");
        }
        if (AnnotatedElementUtils.hasAnnotation(method, Async.class)
                || AnnotatedElementUtils.hasAnnotation(type, Async.class)) {
            throw unsupported(
                    "it is @Async, so Muster cannot know when a run ends. Remove @Async; the method gets its own thread");
        }
        if (method.getParameterCount() > 0
                || ReactiveAdapterRegistry.getSharedInstance().getAdapter(method.getReturnType()) != null) {
            throw unsupported(
                    "it is reactive, suspends or has parameters. Use a method without parameters that blocks until its work is done");
        }
        if (annotations.size() > 1
                && (annotations.stream()
                                .anyMatch(annotation -> annotation.cron().isEmpty())
                        || annotations.stream()
                                        .map(Scheduled::scheduler)
                                        .distinct()
                                        .count()
                                > 1)) {
            throw unsupported(
                    "several schedules of one method must all be cron expressions with the same scheduler. Use a method for each");
        }
    }

    /** True if each of its cron expressions is "-". */
    boolean isDisabled(StringValueResolver values) {
        return annotations.stream()
                .allMatch(annotation -> Scheduled.CRON_DISABLED.equals(values.resolveStringValue(annotation.cron())));
    }

    IllegalStateException unsupported(String reason) {
        return new IllegalStateException("Muster cannot schedule " + this + ": " + reason + ".");
    }

    @Override
    public String toString() {
        return "the method " + method.getName() + " of the bean '" + bean + "'";
    }
}
