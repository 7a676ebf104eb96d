package consumer;

import io.muster.Muster;
import io.muster.agent.Ownership;
import io.muster.agent.Workload;
import io.muster.spring.MusterCustomizer;
import java.io.IOException;
import java.io.Reader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Properties;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.SpringBootApplication;
import org.springframework.boot.health.contributor.HealthIndicator;
import org.springframework.boot.health.contributor.Status;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.scheduling.annotation.EnableScheduling;
import org.springframework.scheduling.annotation.Scheduled;

/** The node of this program once more, as a Spring Boot application: the starter makes it a member again. */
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

    static void use() throws IOException {
        SpringApplication application = new SpringApplication(Others.class);
        application.setDefaultProperties(properties());
        boolean isUp;
        try (ConfigurableApplicationContext context = application.run()) {
            isUp = context.getBean(Muster.class).awaitUnfenced(Duration.ofMinutes(2))
                    && context.getBean("musterHealthIndicator", HealthIndicator.class).health().getStatus() == Status.UP;
            if (!TICKS.await(2, TimeUnit.MINUTES)) {
                throw new IllegalStateException("the scheduled method does not run");
            }
        } catch (InterruptedException e) {
            throw new IllegalStateException(e);
        }
        System.out.println("consumer: Spring Boot " + (isUp ? "says that the member is up" : "does not know the member"));
        if (!isUp) {
            System.exit(1);
        }
    }

    private static Map<String, Object> properties() throws IOException {
        Properties node = new Properties();
        try (Reader file = Files.newBufferedReader(Path.of("target", "node", "n1.properties"))) {
            node.load(file);
        }
        Map<String, Object> properties = new HashMap<>();
        node.forEach((key, value) -> properties.put("muster." + key, value));
        return properties;
    }

    @Bean
    MusterCustomizer resources() {
        return member -> member.handles("orders");
    }

    @Bean
    Workload orders() {
        return new Workload() {
            @Override
            public void lead(Ownership ownership) {}

            @Override
            public void release(Ownership ownership, Duration timeLeft) {}
        };
    }
}
