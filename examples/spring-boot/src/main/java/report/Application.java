package report;

import io.muster.Muster;
import io.muster.client.Answers;
import io.muster.client.ResourceSpec;
import java.time.Duration;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.boot.ApplicationRunner;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.SpringBootApplication;
import org.springframework.context.annotation.Bean;

/** An application that runs on several nodes, and its scheduled work on one of them. */
@SpringBootApplication
public class Application {
    public static void main(String[] args) {
        SpringApplication.run(Application.class, args);
    }

    /** Creates the work, unless it exists: one partition, which any of three nodes can lead. */
    @Bean
    ApplicationRunner createWork(ObjectProvider<Muster> muster) {
        return arguments -> {
            muster.getObject().awaitBrokers(3, Duration.ofMinutes(5));
            Answers.await(muster.getObject().admin().ensureResource("report", ResourceSpec.of(1, 3)));
        };
    }
}
