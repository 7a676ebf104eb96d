package io.muster.spring;

import io.muster.Muster;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.context.annotation.Bean;

/**
 * Runs each method with {@code @Scheduled(scheduler = "muster")} once in the cluster, in an application with {@code @EnableScheduling}.
 * {@code scheduler = "muster:NAME"} also names the job. See docs/scheduled-jobs.md.
 *
 * <p>It also applies with {@code muster.enabled=false}, and then keeps these methods from running.
 *
 * @since 0.5.0
 */
@AutoConfiguration
@ConditionalOnClass(Muster.class)
public class MusterSchedulingAutoConfiguration {
    static final String SCHEDULER_BEAN = "musterScheduledMethods";

    /** It takes no arguments: resolving one would create the application's factory beans before any post-processor exists. */
    @Bean(SCHEDULER_BEAN)
    static MusterScheduler musterScheduledMethods() {
        return new MusterScheduler();
    }
}
