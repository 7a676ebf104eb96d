package shop;

import io.muster.client.ResourceSpec;
import io.muster.spring.MusterCustomizer;
import java.time.Duration;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.beans.factory.annotation.Value;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.SpringBootApplication;
import org.springframework.context.annotation.Bean;

/** A service whose nodes share the customers. Each workload bean handles the resource that has its name. */
@SpringBootApplication
public class Shop {
    private static final Logger LOG = LoggerFactory.getLogger(Shop.class);

    public static void main(String[] args) {
        SpringApplication.run(Shop.class, args);
    }

    @Bean
    MusterCustomizer resources(@Value("${shop.replicas}") int replicas) {
        return member -> member.resource("orders", ResourceSpec.of(12, replicas))
                .resource("daily", ResourceSpec.of(1, replicas));
    }

    /** The log stands for a message broker. */
    @Bean
    OwnedPartitions orders(OrderStore store, ScheduledExecutorService threads) {
        return new OwnedPartitions(
                store,
                threads,
                Duration.ofMillis(300),
                token -> store.publish(token, id -> LOG.info("Published order {}", id)));
    }

    @Bean
    OwnedPartitions daily(OrderStore store, ScheduledExecutorService threads, DailyReport report) {
        return new OwnedPartitions(store, threads, Duration.ofMinutes(1), token -> report.runUnlessDone());
    }

    @Bean
    ScheduledExecutorService jobThreads() {
        return Executors.newScheduledThreadPool(4);
    }
}
