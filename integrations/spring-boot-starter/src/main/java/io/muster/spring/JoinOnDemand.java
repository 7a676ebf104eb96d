package io.muster.spring;

import io.muster.Muster;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.springframework.beans.factory.config.BeanDefinition;
import org.springframework.beans.factory.config.BeanFactoryPostProcessor;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.beans.factory.config.DependencyDescriptor;
import org.springframework.beans.factory.support.DefaultListableBeanFactory;
import org.springframework.context.annotation.ContextAnnotationAutowireCandidateResolver;
import org.springframework.core.PriorityOrdered;

/**
 * Exists in an application that has no work, and takes only a provider of the member. It joins at the first {@code getObject()}. Until then, the
 * context has no bean of the member or its admin client, because the application may have a profile that is no member. Thread-safe.
 */
final class JoinOnDemand implements BeanFactoryPostProcessor, PriorityOrdered {
    private final Map<String, BeanDefinition> withheld = new LinkedHashMap<>();

    @Override
    public void postProcessBeanFactory(ConfigurableListableBeanFactory beans) {
        if (beans instanceof DefaultListableBeanFactory factory) {
            withhold(factory);
            if (factory.getAutowireCandidateResolver().getClass() == ContextAnnotationAutowireCandidateResolver.class) {
                factory.setAutowireCandidateResolver(new ContextAnnotationAutowireCandidateResolver() {
                    /** Spring asks this before it searches for beans. A stream of a provider is no standard lookup. */
                    @Override
                    public @Nullable Object getSuggestedValue(DependencyDescriptor dependency) {
                        if (dependency.getDependencyType() == Muster.class
                                && dependency.usesStandardBeanLookup()
                                && isRequired(dependency)) {
                            register(factory);
                        }
                        return super.getSuggestedValue(dependency);
                    }
                });
            }
        }
    }

    private synchronized void withhold(DefaultListableBeanFactory factory) {
        for (String name : List.of("muster", "musterAdmin")) {
            if (factory.containsBeanDefinition(name)
                    && MusterAutoConfiguration.class
                            .getName()
                            .equals(factory.getBeanDefinition(name).getFactoryBeanName())) {
                withheld.put(name, factory.getBeanDefinition(name));
                factory.removeBeanDefinition(name);
            }
        }
    }

    private synchronized void register(DefaultListableBeanFactory factory) {
        withheld.forEach(factory::registerBeanDefinition);
        withheld.clear();
    }

    /** Before the processors that configure the resolver. */
    @Override
    public int getOrder() {
        return HIGHEST_PRECEDENCE;
    }
}
