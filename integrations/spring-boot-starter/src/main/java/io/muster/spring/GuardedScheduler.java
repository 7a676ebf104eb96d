package io.muster.spring;

import org.aopalliance.intercept.MethodInterceptor;
import org.springframework.aop.framework.ProxyFactory;
import org.springframework.scheduling.SchedulingAwareRunnable;
import org.springframework.scheduling.TaskScheduler;
import org.springframework.scheduling.config.ScheduledTaskRegistrar;
import org.springframework.util.StringValueResolver;

/** Refuses a method for Muster that the application gives to Spring again after the start, where it would run on every node. Stateless. */
final class GuardedScheduler {
    private GuardedScheduler() {}

    static void install(ScheduledTaskRegistrar registrar, StringValueResolver values) {
        TaskScheduler scheduler = registrar.getScheduler();
        if (scheduler == null) {
            return;
        }
        ProxyFactory proxy = new ProxyFactory(scheduler);
        proxy.addAdvice((MethodInterceptor) call -> {
            for (Object argument : call.getArguments()) {
                if (argument instanceof SchedulingAwareRunnable task
                        && ScheduledMethod.isMuster(task.getQualifier(), values)) {
                    throw new IllegalStateException("Muster cannot schedule " + task
                            + " after the start, and it must not run on every node. To switch a job off and on, use"
                            + " 'muster resources pause' and 'resume'.");
                }
            }
            return call.proceed();
        });
        registrar.setTaskScheduler((TaskScheduler) proxy.getProxy());
    }
}
