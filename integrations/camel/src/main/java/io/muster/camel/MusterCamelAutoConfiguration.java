package io.muster.camel;

import io.muster.Muster;
import org.apache.camel.cluster.CamelClusterService;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.AutoConfigureOrder;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingBean;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Condition;
import org.springframework.context.annotation.ConditionContext;
import org.springframework.context.annotation.Conditional;
import org.springframework.core.Ordered;
import org.springframework.core.type.AnnotatedTypeMetadata;

/**
 * Gives an application with Muster's starter a {@link MusterClusterService}, unless it has another cluster service. The application then joins
 * when Camel starts.
 */
@AutoConfiguration(beforeName = MusterCamelAutoConfiguration.STARTER)
@AutoConfigureOrder(Ordered.LOWEST_PRECEDENCE) // after those of other cluster services
@ConditionalOnClass(value = CamelClusterService.class, name = MusterCamelAutoConfiguration.STARTER)
@Conditional(MusterCamelAutoConfiguration.OnEnabled.class)
public class MusterCamelAutoConfiguration {
    static final String STARTER = "io.muster.spring.MusterAutoConfiguration";

    @Bean
    @ConditionalOnMissingBean(CamelClusterService.class)
    MusterClusterService musterClusterService(ObjectProvider<Muster> member) {
        return new MusterClusterService(member::getObject);
    }

    static final class OnEnabled implements Condition {
        @Override
        public boolean matches(ConditionContext context, AnnotatedTypeMetadata metadata) {
            return Binder.get(context.getEnvironment())
                    .bind("muster.enabled", Boolean.class)
                    .orElse(true);
        }
    }
}
