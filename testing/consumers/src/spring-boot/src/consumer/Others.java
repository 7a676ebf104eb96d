package consumer;

import io.micrometer.prometheusmetrics.PrometheusMeterRegistry;
import io.muster.Muster;
import io.muster.agent.Ownership;
import io.muster.agent.Workload;
import io.muster.spring.MusterCustomizer;
import java.io.IOException;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.jboss.logging.Logger;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.SpringBootApplication;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.scheduling.annotation.EnableScheduling;
import org.springframework.scheduling.annotation.Scheduled;
import org.springframework.stereotype.Component;

/** Runs the node again through the starter. Its meters must reach both the application's registry and its own endpoint. */
@SpringBootApplication
@EnableScheduling
public class Others {
    private static final CountDownLatch TICKS = new CountDownLatch(2);

    @Scheduled(cron = "* * * * * *", scheduler = "muster")
    void tick() {
        if (Thread.currentThread().getName().startsWith("muster-scheduled-")) {
            TICKS.countDown();
        }
    }

    static void use() throws IOException, InterruptedException {
        Logger.getLogger(Others.class).info("jboss-logging of this program");
        String[] arguments = Files.readAllLines(Path.of("target", "node", "n1.properties")).stream()
                .map(line -> "--muster." + line)
                .toArray(String[]::new);
        try (ConfigurableApplicationContext context = SpringApplication.run(Others.class, arguments)) {
            if (!context.getBean(Muster.class).awaitUnfenced(Duration.ofMinutes(2))) {
                throw new IllegalStateException("the member is still fenced");
            }
            if (!TICKS.await(2, TimeUnit.MINUTES)) {
                throw new IllegalStateException("the scheduled method does not run");
            }
            requireMeters(context.getBean(PrometheusMeterRegistry.class).scrape());
            URI metrics = URI.create("http://" + context.getEnvironment().getProperty("muster.http.listener") + "/metrics");
            requireMeters(new String(metrics.toURL().openStream().readAllBytes(), StandardCharsets.UTF_8));
        }
    }

    private static void requireMeters(String scraped) {
        if (!scraped.contains("muster_info{") || !scraped.contains("_seconds_bucket{") || !scraped.contains("ratis_server_")) {
            throw new IllegalStateException("Muster's meters are missing:\n" + scraped);
        }
    }

    @Bean
    MusterCustomizer resources() {
        return member -> member.handles("orders");
    }

    @Component
    static class Orders implements Workload {
        @Override
        public void lead(Ownership ownership) {}

        @Override
        public void release(Ownership ownership, Duration timeLeft) {}
    }
}
