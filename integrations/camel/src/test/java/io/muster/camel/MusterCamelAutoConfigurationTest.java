package io.muster.camel;

import static org.assertj.core.api.Assertions.assertThat;

import io.muster.Muster;
import io.muster.spring.MusterAutoConfiguration;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import org.apache.camel.CamelContext;
import org.apache.camel.builder.RouteBuilder;
import org.apache.camel.cluster.CamelClusterService;
import org.apache.camel.component.file.cluster.FileLockClusterService;
import org.apache.camel.impl.DefaultCamelContext;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.test.context.FilteredClassLoader;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;

@Tag("gate")
@Timeout(120)
class MusterCamelAutoConfigurationTest {
    private final ApplicationContextRunner applications = new ApplicationContextRunner()
            .withConfiguration(AutoConfigurations.of(MusterAutoConfiguration.class, MusterCamelAutoConfiguration.class))
            .withPropertyValues("muster.dev=true");

    @Test
    void anApplicationWithOnlyRoutesJoins() {
        BlockingQueue<String> ticks = new LinkedBlockingQueue<>();
        applications.run(application -> {
            try (CamelContext camel = new DefaultCamelContext()) {
                camel.addService(application.getBean(CamelClusterService.class));
                RouteBuilder.addRoutes(
                        camel,
                        routes -> routes.from("master:ticks:timer:tick?delay=0").process(_ -> ticks.add("tick")));
                camel.start();

                assertThat(ticks.take()).isEqualTo("tick");
            }
        });
    }

    @Test
    void anotherClusterServiceStays() {
        applications
                .withBean(FileLockClusterService.class)
                .run(application -> assertThat(application)
                        .hasSingleBean(CamelClusterService.class)
                        .doesNotHaveBean(Muster.class));
    }

    @Test
    void itIsOffWithMusterOrWithoutCamel() {
        applications
                .withPropertyValues("muster.enabled=false")
                .run(application -> assertThat(application).doesNotHaveBean(CamelClusterService.class));
        applications
                .withClassLoader(new FilteredClassLoader("org.apache.camel"))
                .run(application -> assertThat(application).hasNotFailed().doesNotHaveBean(Muster.class));
    }
}
