package report;

import io.muster.Workloads;
import io.muster.agent.Workload;
import java.time.Duration;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import org.springframework.beans.factory.annotation.Value;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;

/** Writes a report every second, on the node that leads the only partition. */
@Configuration
class Report {
    @Bean
    ScheduledExecutorService reportThread() {
        return Executors.newSingleThreadScheduledExecutor();
    }

    @Bean
    Workload reportJob(ScheduledExecutorService thread, @Value("${muster.node.id}") String node) {
        return Workloads.periodic(
                thread, Duration.ofSeconds(1), ownership -> System.out.println("Node " + node + " writes the report."));
    }
}
