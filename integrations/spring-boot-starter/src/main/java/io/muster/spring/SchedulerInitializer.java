package io.muster.spring;

import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.beans.factory.support.BeanDefinitionRegistry;
import org.springframework.beans.factory.support.RootBeanDefinition;
import org.springframework.context.ApplicationContextInitializer;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.util.ClassUtils;

/**
 * Adds {@link MusterScheduler} to a context that schedules methods without {@link MusterSchedulingAutoConfiguration}, such as a test slice. Spring
 * would otherwise run Muster's methods itself, or fail for a missing bean. Stateless.
 */
final class SchedulerInitializer implements ApplicationContextInitializer<ConfigurableApplicationContext> {
    @Override
    public void initialize(ConfigurableApplicationContext context) {
        if (ClassUtils.isPresent("io.muster.Muster", context.getClassLoader())) {
            // Spring calls this after it has read all configuration classes, and before it looks for post-processor
            // beans.
            context.addBeanFactoryPostProcessor(SchedulerInitializer::addScheduler);
        }
    }

    private static void addScheduler(ConfigurableListableBeanFactory beans) {
        String name = MusterSchedulingAutoConfiguration.SCHEDULER_BEAN;
        if (beans instanceof BeanDefinitionRegistry registry
                && !beans.containsBeanDefinition(name)
                && !MusterScheduler.processors(beans).isEmpty()) {
            registry.registerBeanDefinition(name, new RootBeanDefinition(MusterScheduler.class));
        }
    }
}
