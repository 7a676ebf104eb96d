package shop;

import io.muster.client.ResourceSpec;
import io.muster.spring.MusterCustomizer;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import org.springframework.beans.factory.annotation.Value;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.SpringBootApplication;
import org.springframework.context.annotation.Bean;

/** A service whose nodes share the customers. Each workload bean handles the resource that has its name. */
@SpringBootApplication
public class Shop {
    public static void main(String[] args) {
        SpringApplication.run(Shop.class, args);
    }

    @Bean
    MusterCustomizer resources(@Value("${shop.replicas}") int replicas) {
        return member ->
                member.resource("orders", ResourceSpec.of(12, replicas)).resource("daily", ResourceSpec.of(1, replicas));
    }

    @Bean
    ScheduledExecutorService jobThreads() {
        return Executors.newScheduledThreadPool(4);
    }
}
