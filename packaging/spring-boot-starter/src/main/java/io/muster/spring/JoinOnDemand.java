package io.muster.spring;

import io.muster.Muster;
import io.muster.client.MusterAdmin;
import java.util.stream.Stream;
import org.springframework.beans.factory.config.BeanDefinitionHolder;
import org.springframework.beans.factory.config.BeanFactoryPostProcessor;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.beans.factory.config.DependencyDescriptor;
import org.springframework.beans.factory.support.DefaultListableBeanFactory;
import org.springframework.context.annotation.ContextAnnotationAutowireCandidateResolver;
import org.springframework.core.PriorityOrdered;

/**
 * Exists in an application that has no work, and takes only a provider of the member. It joins at the first {@code getObject()}. Until then,
 * {@code getIfAvailable()} and other optional dependencies find no member, because the application may have a profile that is none.
 */
final class JoinOnDemand implements BeanFactoryPostProcessor, PriorityOrdered {
    @Override
    public void postProcessBeanFactory(ConfigurableListableBeanFactory beans) {
        if (beans instanceof DefaultListableBeanFactory factory
                && factory.getAutowireCandidateResolver().getClass()
                        == ContextAnnotationAutowireCandidateResolver.class) {
            factory.setAutowireCandidateResolver(new ContextAnnotationAutowireCandidateResolver() {
                @Override
                public boolean isAutowireCandidate(BeanDefinitionHolder candidate, DependencyDescriptor dependency) {
                    return super.isAutowireCandidate(candidate, dependency)
                            && (isDemand(dependency) || !wouldJoin(beans, dependency));
                }

                /** Spring repeats a search that found nothing, and then forgets that the dependency is optional. */
                private boolean isDemand(DependencyDescriptor dependency) {
                    return isRequired(dependency) && !dependency.fallbackMatchAllowed();
                }
            });
        }
    }

    private static boolean wouldJoin(ConfigurableListableBeanFactory beans, DependencyDescriptor dependency) {
        Class<?> type = dependency.getDependencyType();
        return (type == Muster.class || type == MusterAdmin.class)
                && Stream.of(beans.getBeanNamesForType(Muster.class, false, false))
                        .noneMatch(beans::containsSingleton);
    }

    /** Before the processors that configure the resolver. */
    @Override
    public int getOrder() {
        return HIGHEST_PRECEDENCE;
    }
}
