package service;

import io.muster.KeyedWorkload;
import io.muster.Muster;
import io.muster.Workloads;
import io.muster.client.ResourceSpec;
import io.muster.spring.MusterCustomizer;
import java.nio.file.Path;
import java.time.Duration;
import org.apache.camel.Exchange;
import org.apache.camel.builder.LambdaRouteBuilder;
import org.apache.camel.impl.cluster.ClusteredRoutePolicy;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.beans.factory.annotation.Value;
import org.springframework.boot.ApplicationRunner;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.SpringBootApplication;
import org.springframework.context.annotation.Bean;
import org.springframework.integration.dsl.IntegrationFlow;
import org.springframework.integration.dsl.Pollers;
import org.springframework.scheduling.annotation.EnableScheduling;

/** Two Camel routes, a poller of Spring Integration, and a worker for each customer. */
@SpringBootApplication
@EnableScheduling
public class Service {
    private final Journal journal;
    private final Path dir;
    private final Duration work;

    Service(Journal journal, @Value("${service.dir}") String dir, @Value("${service.work}") Duration work) {
        this.journal = journal;
        this.dir = Path.of(dir);
        this.work = work;
    }

    @Bean
    LambdaRouteBuilder ticks() {
        return routes ->
                routes.from("master:ticks:timer:tick?period=100&delay=0").process(_ -> journal.work("ticks", work));
    }

    @Bean
    LambdaRouteBuilder files() {
        return routes -> routes.from("file:" + dir.resolve("inbox") + "?delay=100&initialDelay=0&maxMessagesPerPoll=5")
                .routePolicy(ClusteredRoutePolicy.forNamespace("files"))
                .process(exchange -> {
                    journal.work("files", work);
                    journal.note("file " + exchange.getIn().getHeader(Exchange.FILE_NAME));
                });
    }

    /** application.yaml names the role. */
    @Bean
    IntegrationFlow inbox() {
        return IntegrationFlow.fromSupplier(
                        () -> "message", endpoint -> endpoint.role("poller").poller(Pollers.fixedDelay(100)))
                .handle(_ -> journal.work("poller", work))
                .get();
    }

    @Bean
    MusterCustomizer resources() {
        return member -> member.resource("customers", ResourceSpec.of(48, 1));
    }

    @Bean
    KeyedWorkload customers() {
        return Workloads.perKey(work, (customer, _) -> journal.work(customer, Duration.ofMillis(200)));
    }

    @Bean
    ApplicationRunner members(ObjectProvider<Muster> muster) {
        return _ -> muster.getObject()
                .membership()
                .watch(change -> change.events()
                        .forEach(event ->
                                journal.note(event.kind() + " " + event.member().nodeId())));
    }

    public static void main(String[] args) {
        SpringApplication.run(Service.class, args);
    }
}
