package io.muster.spring;

import io.micrometer.core.instrument.MeterRegistry;
import io.muster.DataDirectory;
import io.muster.InternalBuilder;
import io.muster.Muster;
import io.muster.Workloads;
import io.muster.agent.Workload;
import io.muster.client.MusterAdmin;
import io.muster.error.MusterException;
import io.muster.exit.ExitHandler;
import io.muster.logging.SafeLogger;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.beans.factory.config.EmbeddedValueResolver;
import org.springframework.beans.factory.support.DefaultListableBeanFactory;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.AutoConfigureOrder;
import org.springframework.boot.autoconfigure.condition.AnyNestedCondition;
import org.springframework.boot.autoconfigure.condition.ConditionalOnBean;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingBean;
import org.springframework.boot.autoconfigure.condition.NoneNestedConditions;
import org.springframework.boot.context.event.ApplicationReadyEvent;
import org.springframework.boot.context.properties.bind.Bindable;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.context.ApplicationContext;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Condition;
import org.springframework.context.annotation.ConditionContext;
import org.springframework.context.annotation.Conditional;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.annotation.Lazy;
import org.springframework.context.expression.StandardBeanExpressionResolver;
import org.springframework.core.Ordered;
import org.springframework.core.env.ConfigurableEnvironment;
import org.springframework.core.env.Environment;
import org.springframework.core.type.AnnotatedTypeMetadata;
import org.springframework.util.ClassUtils;
import org.springframework.util.StringValueResolver;

/**
 * Makes an application that has a {@link Workload} bean a member of a cluster. Several such beans share the work: each has the resource of
 * its bean's name. A method with {@code @Scheduled(scheduler = "muster")} makes it a member too; see {@link MusterSchedulingAutoConfiguration}.
 * So do {@code muster.leader-roles}, a bean that requires {@link Muster}, and the first {@code getObject()} of an {@code ObjectProvider} of it, for
 * example to {@linkplain Muster#enter enter an election}.
 *
 * <p>The application joins when its context is ready, the web server included, and hands its work over before any of that closes. A bean that takes
 * {@link Muster} or {@link MusterAdmin} makes it join while that bean is made; one that takes an {@code ObjectProvider} of them does not.
 *
 * <p>A {@link MusterCustomizer} bean declares resources. A sole {@code Workload} bean gets those, whatever its name, unless a customizer calls
 * {@link Muster.Builder#handles} or {@link Muster.Builder#handlesAll}.
 *
 * <p>A {@link DataDirectory} bean names the data of durable and replicated resources, which need its
 * {@linkplain DataDirectory#storedExactly list of stored partitions}.
 *
 * <p>Properties: see {@link MemberProperties}. For tests, {@code muster.dev=true} starts a temporary cluster, and
 * {@code muster.enabled=false} turns everything off.
 * {@code management.health.muster.enabled=false} omits the indicator. Listing {@code musterReadiness} in
 * {@code management.endpoint.health.group.readiness.include} makes a rollout wait for the member, and {@code musterRollout} also for its
 * rollout gate; see {@link RolloutReadiness}.
 */
@AutoConfiguration(after = MusterSchedulingAutoConfiguration.class)
@AutoConfigureOrder(Ordered.LOWEST_PRECEDENCE) // the work may come from another auto-configuration
@ConditionalOnClass(Muster.class)
@Conditional({MusterAutoConfiguration.OnEnabled.class, MusterAutoConfiguration.OnWork.class})
public class MusterAutoConfiguration {
    private static final SafeLogger LOG = SafeLogger.of(MusterAutoConfiguration.class);

    /** This application as a member. */
    @Bean
    @Lazy
    @ConditionalOnMissingBean
    Muster muster(
            ConfigurableEnvironment environment,
            Map<String, Workload> workloads,
            ObjectProvider<MeterRegistry> meters,
            ObjectProvider<DataDirectory> data,
            ObjectProvider<MusterCustomizer> customizers,
            ObjectProvider<MusterScheduler> scheduler,
            ExitHandler onFailure,
            ConfigurableApplicationContext context,
            ObjectProvider<MemberLifecycle> lifecycle) {
        Muster.Builder builder = MemberProperties.builder(environment)
                .onFailure(onFailure)
                .shutdownHook(false); // Spring's own closes the context, and that closes the member in its turn
        meters.ifUnique(builder::meterRegistry);
        data.ifAvailable(builder::data);
        customizers.orderedStream().forEach(customizer -> customizer.customize(builder));
        scheduler.ifAvailable(methods -> methods.declareOn(builder, workloads.keySet()));
        try {
            Muster member = join(builder, workloads, context);
            lifecycle.getObject().created(member);
            return member;
        } catch (MusterException e) {
            throw isUnderTest() && !MemberProperties.isDev(environment) ? withAdviceForTests(e) : e;
        }
    }

    private static Muster join(
            Muster.Builder builder, Map<String, Workload> workloads, ConfigurableApplicationContext context) {
        if (workloads.size() != 1) {
            return workloads.isEmpty() ? builder.join() : builder.join(Workloads.byResource(workloads));
        }
        Workload sole = workloads.values().iterator().next();
        ConfigurableListableBeanFactory beans = context.getBeanFactory();
        if (InternalBuilder.hasResources(builder, sole)
                || !(MemberInjections.isRequired(beans) || MemberInjections.isProvided(beans))) {
            return builder.join(sole);
        }
        // The application has the member at hand, so these are the callbacks of an election.
        Muster member = builder.join();
        context.addApplicationListener(event -> {
            if (event instanceof ApplicationReadyEvent && !InternalBuilder.hasEntered(member, sole)) {
                LOG.warn(
                        "The Workload bean {} gets no calls: it has no resources, and has entered no election yet. Declare its resources in a"
                                + " MusterCustomizer bean, or pass it to Muster.enter.",
                        workloads.keySet().iterator().next());
            }
        });
        return member;
    }

    private static boolean isUnderTest() {
        return ClassUtils.isPresent("org.springframework.boot.test.context.SpringBootTest", null);
    }

    /** Spring caches test contexts, so a second one finds the directory and the ports in use. */
    private static MusterException withAdviceForTests(MusterException failure) {
        return new MusterException(
                failure.code(),
                failure.getMessage()
                        + "\nIn tests, muster.dev=true gives each application context its own temporary cluster, and"
                        + " muster.enabled=false starts none.",
                failure);
    }

    /** The admin client for this member's cluster. It is closed with the member. */
    @Bean(destroyMethod = "")
    @Lazy
    @ConditionalOnMissingBean
    MusterAdmin musterAdmin(Muster muster) {
        return muster.admin();
    }

    /** The default failure handler; an {@link ExitHandler} bean of the application replaces it. */
    @Bean
    @ConditionalOnMissingBean
    ExitHandler musterExitHandler(ApplicationContext application) {
        return new ExitApplication(application, System::exit);
    }

    @Bean
    MemberLifecycle musterLifecycle(
            ApplicationContext context,
            ObjectProvider<Muster> muster,
            MemberCloser closer,
            ObjectProvider<JoinOnDemand> onDemand) {
        return new MemberLifecycle(context, muster, closer, onDemand.getIfAvailable() != null);
    }

    @Bean
    @Conditional(OnNoWork.class)
    static JoinOnDemand musterJoinOnDemand() {
        return new JoinOnDemand();
    }

    @Bean
    @Conditional(OnLeaderRoles.class)
    static LeaderRoles musterLeaderRoles(ApplicationContext context, ObjectProvider<Muster> muster) {
        return new LeaderRoles(MemberProperties.leaderRoles(context.getEnvironment()), context, muster);
    }

    @Bean
    MemberCloser musterCloser() {
        return new MemberCloser();
    }

    /** Unlike {@code @ConditionalOnProperty}, this knows each spelling of false that Spring binds, and rejects a value that is no boolean. */
    static final class OnEnabled implements Condition {
        @Override
        public boolean matches(ConditionContext context, AnnotatedTypeMetadata metadata) {
            return MemberProperties.isEnabled(context.getEnvironment());
        }
    }

    /** True unless the application turns the indicators off, in any spelling. */
    static final class OnHealthEnabled implements Condition {
        @Override
        public boolean matches(ConditionContext context, AnnotatedTypeMetadata metadata) {
            return Binder.get(context.getEnvironment())
                    .bind("management.health.muster.enabled", Boolean.class)
                    .orElse(true);
        }
    }

    /** True if the application has a workload, a scheduled method or a leader role, or takes a member for its elections. */
    static final class OnWork extends AnyNestedCondition {
        OnWork() {
            super(ConfigurationPhase.REGISTER_BEAN);
        }

        @ConditionalOnBean(Workload.class)
        static final class HasWorkload {}

        @Conditional(OnScheduledMethod.class)
        static final class HasScheduledMethod {}

        @ConditionalOnMissingBean(Muster.class)
        @Conditional(OnRequiredMember.class)
        static final class RequiresMember {}

        @Conditional(OnLeaderRoles.class)
        static final class HasLeaderRoles {}

        @ConditionalOnMissingBean(Muster.class)
        @Conditional(OnProvidedMember.class)
        static final class MayAskForMember {}
    }

    /** True if only a provider has made {@link OnWork} true. */
    static final class OnNoWork extends NoneNestedConditions {
        OnNoWork() {
            super(ConfigurationPhase.REGISTER_BEAN);
        }

        @ConditionalOnBean(Workload.class)
        static final class HasWorkload {}

        @Conditional(OnScheduledMethod.class)
        static final class HasScheduledMethod {}

        @Conditional(OnRequiredMember.class)
        static final class RequiresMember {}

        @Conditional(OnLeaderRoles.class)
        static final class HasLeaderRoles {}
    }

    /** See {@link MemberInjections#isRequired}. */
    static final class OnRequiredMember implements Condition {
        @Override
        public boolean matches(ConditionContext context, AnnotatedTypeMetadata metadata) {
            return context.getBeanFactory() != null && MemberInjections.isRequired(context.getBeanFactory());
        }
    }

    /** See {@link MemberInjections#isProvided}. */
    static final class OnProvidedMember implements Condition {
        @Override
        public boolean matches(ConditionContext context, AnnotatedTypeMetadata metadata) {
            return context.getBeanFactory() != null && MemberInjections.isProvided(context.getBeanFactory());
        }
    }

    /** True if the application names a leader role. */
    static final class OnLeaderRoles implements Condition {
        @Override
        public boolean matches(ConditionContext context, AnnotatedTypeMetadata metadata) {
            return !MemberProperties.leaderRoles(context.getEnvironment()).isEmpty();
        }
    }

    /** True if a method names Muster's scheduler. */
    static final class OnScheduledMethod implements Condition {
        @Override
        public boolean matches(ConditionContext context, AnnotatedTypeMetadata metadata) {
            ConfigurableListableBeanFactory beans = context.getBeanFactory();
            return beans != null
                    && beans.containsBeanDefinition(MusterSchedulingAutoConfiguration.SCHEDULER_BEAN)
                    && !ScheduledMethod.findAll(ScheduledMethod.typesOf(beans), withoutBeans(context.getEnvironment()))
                            .isEmpty();
        }

        /** Resolves placeholders and expressions as far as that is possible before any bean may be created. */
        private static StringValueResolver withoutBeans(Environment environment) {
            DefaultListableBeanFactory empty = new DefaultListableBeanFactory();
            empty.registerSingleton(ConfigurableApplicationContext.ENVIRONMENT_BEAN_NAME, environment);
            empty.addEmbeddedValueResolver(environment::resolvePlaceholders);
            empty.setBeanExpressionResolver(new StandardBeanExpressionResolver());
            return new EmbeddedValueResolver(empty);
        }
    }

    /** True if the application lists {@code musterReadiness} in its readiness group. */
    static final class OnReadinessGroup implements Condition {
        @Override
        public boolean matches(ConditionContext context, AnnotatedTypeMetadata metadata) {
            return Binder.get(context.getEnvironment())
                    .bind("management.endpoint.health.group.readiness.include", Bindable.setOf(String.class))
                    .orElse(Set.of())
                    .contains("musterReadiness");
        }
    }

    /** True if the application lists {@code musterRollout} in any health group. */
    static final class OnRolloutGroup implements Condition {
        @Override
        public boolean matches(ConditionContext context, AnnotatedTypeMetadata metadata) {
            return Binder.get(context.getEnvironment())
                    .bind("management.endpoint.health.group", Bindable.mapOf(String.class, HealthGroup.class))
                    .orElse(Map.of())
                    .values()
                    .stream()
                    .anyMatch(
                            group -> group.include() != null && group.include().contains("musterRollout"));
        }
    }

    /** The part of a health group's properties that {@link OnRolloutGroup} reads. */
    record HealthGroup(@Nullable Set<String> include) {}

    /** Only for applications that have the actuator of Spring Boot 3. */
    @Configuration(proxyBeanMethods = false)
    @ConditionalOnClass(name = "org.springframework.boot.actuate.health.HealthIndicator")
    @Conditional(OnHealthEnabled.class)
    static class HealthConfiguration {
        @Bean
        @ConditionalOnMissingBean(name = "musterHealthIndicator")
        MusterHealthIndicator musterHealthIndicator(MemberLifecycle lifecycle) {
            return new MusterHealthIndicator(() -> MemberHealth.of(lifecycle));
        }

        @Bean
        @Conditional(OnReadinessGroup.class)
        MusterHealthIndicator musterReadinessHealthIndicator(MemberLifecycle lifecycle) {
            return new MusterHealthIndicator(new RolloutReadiness(lifecycle, false));
        }

        @Bean
        @Conditional(OnRolloutGroup.class)
        MusterHealthIndicator musterRolloutHealthIndicator(MemberLifecycle lifecycle) {
            return new MusterHealthIndicator(new RolloutReadiness(lifecycle, true));
        }
    }

    /** Only for applications that have the actuator of Spring Boot 4. */
    @Configuration(proxyBeanMethods = false)
    @ConditionalOnClass(name = "org.springframework.boot.health.contributor.HealthIndicator")
    @Conditional(OnHealthEnabled.class)
    static class Boot4HealthConfiguration {
        @Bean
        @ConditionalOnMissingBean(name = "musterHealthIndicator")
        Boot4HealthIndicator musterHealthIndicator(MemberLifecycle lifecycle) {
            return new Boot4HealthIndicator(() -> MemberHealth.of(lifecycle));
        }

        @Bean
        @Conditional(OnReadinessGroup.class)
        Boot4HealthIndicator musterReadinessHealthIndicator(MemberLifecycle lifecycle) {
            return new Boot4HealthIndicator(new RolloutReadiness(lifecycle, false));
        }

        @Bean
        @Conditional(OnRolloutGroup.class)
        Boot4HealthIndicator musterRolloutHealthIndicator(MemberLifecycle lifecycle) {
            return new Boot4HealthIndicator(new RolloutReadiness(lifecycle, true));
        }
    }
}
