package io.muster.spring;

import io.muster.Muster;
import java.lang.reflect.AnnotatedElement;
import java.lang.reflect.Constructor;
import java.lang.reflect.Executable;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.springframework.beans.factory.ObjectFactory;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.beans.factory.config.DependencyDescriptor;
import org.springframework.beans.factory.support.RootBeanDefinition;
import org.springframework.core.MethodParameter;
import org.springframework.core.annotation.AnnotatedElementUtils;
import org.springframework.util.ClassUtils;
import org.springframework.util.ReflectionUtils;

/** Finds where the application's beans take a {@link Muster}. Creates no bean. Stateless. */
final class MemberInjections {
    /** By name, because an application may lack them. */
    private static final List<String> STANDARD_ANNOTATIONS = List.of(
            "jakarta.inject.Inject", "jakarta.annotation.Resource", "javax.inject.Inject", "javax.annotation.Resource");

    private MemberInjections() {}

    /** True if a bean cannot be created without the member. */
    static boolean isRequired(ConfigurableListableBeanFactory beans) {
        return any(beans, each -> each.getDependencyType() == Muster.class && each.isRequired());
    }

    /** True if a bean takes an {@code ObjectProvider} of the member. It may never use that, as in a profile that is no member. */
    static boolean isProvided(ConfigurableListableBeanFactory beans) {
        return any(
                beans, each -> each.getResolvableType().as(ObjectFactory.class).resolveGeneric() == Muster.class);
    }

    private static boolean any(ConfigurableListableBeanFactory beans, Predicate<DependencyDescriptor> isMeant) {
        return ScheduledMethod.typesOf(beans).entrySet().stream()
                .filter(bean -> bean.getValue() != MemberLifecycle.class && bean.getValue() != LeaderRoles.class)
                .flatMap(bean -> dependencies(beans, bean.getKey(), bean.getValue()).stream())
                .anyMatch(isMeant);
    }

    private static List<DependencyDescriptor> dependencies(
            ConfigurableListableBeanFactory beans, String bean, Class<?> type) {
        try {
            return beans.getMergedBeanDefinition(bean) instanceof RootBeanDefinition definition
                            && !definition.isLazyInit()
                    ? dependencies(definition, ClassUtils.getUserClass(type))
                    : List.of();
        } catch (IllegalStateException | LinkageError e) {
            return List.of(); // it refers to a missing class
        }
    }

    private static List<DependencyDescriptor> dependencies(RootBeanDefinition definition, Class<?> type) {
        List<DependencyDescriptor> found = new ArrayList<>();
        Executable factory = definition.getResolvedFactoryMethod();
        if (factory != null) {
            addParameters(factory, found);
        } else {
            Constructor<?>[] constructors = type.getDeclaredConstructors();
            for (Constructor<?> constructor : constructors) {
                if (constructors.length == 1 || isInjected(constructor)) {
                    addParameters(constructor, found);
                }
            }
        }
        ReflectionUtils.doWithFields(
                type,
                field -> found.add(new DependencyDescriptor(field, true)),
                field -> mayBeMember(field.getType()) && isInjected(field));
        ReflectionUtils.doWithMethods(
                type,
                method -> addParameters(method, found),
                method -> Stream.of(method.getParameterTypes()).anyMatch(MemberInjections::mayBeMember)
                        && isInjected(method));
        return found;
    }

    private static boolean mayBeMember(Class<?> type) {
        return type == Muster.class || ObjectFactory.class.isAssignableFrom(type);
    }

    private static void addParameters(Executable executable, List<DependencyDescriptor> found) {
        for (int i = 0; i < executable.getParameterCount(); i++) {
            found.add(new DependencyDescriptor(MethodParameter.forExecutable(executable, i), true));
        }
    }

    private static boolean isInjected(AnnotatedElement element) {
        Autowired autowired = AnnotatedElementUtils.findMergedAnnotation(element, Autowired.class);
        return autowired != null
                ? autowired.required()
                : STANDARD_ANNOTATIONS.stream().anyMatch(name -> AnnotatedElementUtils.isAnnotated(element, name));
    }
}
