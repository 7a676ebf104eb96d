package io.muster.spring;

import io.muster.Muster;
import java.lang.reflect.AnnotatedElement;
import java.lang.reflect.Constructor;
import java.lang.reflect.Executable;
import java.util.ArrayList;
import java.util.List;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.beans.factory.config.DependencyDescriptor;
import org.springframework.beans.factory.support.RootBeanDefinition;
import org.springframework.context.annotation.Condition;
import org.springframework.context.annotation.ConditionContext;
import org.springframework.core.MethodParameter;
import org.springframework.core.annotation.AnnotatedElementUtils;
import org.springframework.core.type.AnnotatedTypeMetadata;
import org.springframework.util.ClassUtils;
import org.springframework.util.ReflectionUtils;

/**
 * True if a bean cannot be created without a {@link Muster}. An optional dependency, such as an {@code ObjectProvider}, does not count: the
 * application may have a profile that is no member. Creates no bean.
 */
final class OnRequiredMember implements Condition {
    /** By name, because an application may lack them. */
    private static final List<String> STANDARD_ANNOTATIONS = List.of(
            "jakarta.inject.Inject", "jakarta.annotation.Resource", "javax.inject.Inject", "javax.annotation.Resource");

    @Override
    public boolean matches(ConditionContext context, AnnotatedTypeMetadata metadata) {
        ConfigurableListableBeanFactory beans = context.getBeanFactory();
        return beans != null
                && ScheduledMethod.typesOf(beans).entrySet().stream()
                        .anyMatch(bean -> requiresMember(beans, bean.getKey(), bean.getValue()));
    }

    private static boolean requiresMember(ConfigurableListableBeanFactory beans, String bean, Class<?> type) {
        try {
            return beans.getMergedBeanDefinition(bean) instanceof RootBeanDefinition definition
                    && !definition.isLazyInit()
                    && dependencies(definition, ClassUtils.getUserClass(type)).stream()
                            .anyMatch(each -> each.getDependencyType() == Muster.class && each.isRequired());
        } catch (IllegalStateException | LinkageError e) {
            return false; // it refers to a missing class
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
                field -> field.getType() == Muster.class && isInjected(field));
        ReflectionUtils.doWithMethods(
                type,
                method -> addParameters(method, found),
                method -> List.of(method.getParameterTypes()).contains(Muster.class) && isInjected(method));
        return found;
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
