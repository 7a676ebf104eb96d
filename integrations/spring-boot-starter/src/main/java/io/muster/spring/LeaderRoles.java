package io.muster.spring;

import io.muster.Muster;
import java.util.List;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.beans.factory.SmartInitializingSingleton;
import org.springframework.beans.factory.config.BeanPostProcessor;
import org.springframework.context.ApplicationContext;
import org.springframework.context.SmartLifecycle;
import org.springframework.util.ClassUtils;

/** Enters the elections of {@code muster.leader-roles} when the context starts. They end with the member. Thread-safe. */
final class LeaderRoles implements BeanPostProcessor, SmartInitializingSingleton, SmartLifecycle {
    private final List<LeaderRole> roles;
    private volatile boolean isRunning;

    LeaderRoles(List<String> names, ApplicationContext context, ObjectProvider<Muster> member) {
        if (!ClassUtils.isPresent("org.springframework.integration.leader.Context", context.getClassLoader())) {
            throw new IllegalStateException(
                    "muster.leader-roles names " + names
                            + ", but Spring Integration is missing. Add spring-boot-starter-integration, or remove the property.");
        }
        this.roles = LeaderRole.allOf(names, context, member);
    }

    /** A flow that is registered at run time starts at once, also on a node that does not lead. */
    @Override
    public Object postProcessAfterInitialization(Object bean, String name) {
        roles.forEach(role -> role.guardEndpoint(bean));
        return bean;
    }

    @Override
    public void afterSingletonsInstantiated() {
        roles.forEach(role -> role.guardEndpoints());
    }

    @Override
    public void start() {
        roles.forEach(role -> role.enter());
        isRunning = true;
    }

    @Override
    public void stop() {
        isRunning = false;
    }

    @Override
    public boolean isRunning() {
        return isRunning;
    }

    /** See {@link MemberLifecycle#isPauseable}. */
    @SuppressWarnings("unused")
    public boolean isPauseable() {
        return false;
    }
}
