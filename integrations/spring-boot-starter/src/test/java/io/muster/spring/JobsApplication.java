package io.muster.spring;

import io.muster.agent.Ownership;
import io.muster.agent.Partition;
import io.muster.agent.Workload;
import io.muster.client.ResourceSpec;
import java.time.Duration;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.SpringBootConfiguration;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Profile;
import org.springframework.scheduling.annotation.EnableScheduling;
import org.springframework.scheduling.annotation.Scheduled;

/** The program of a {@link SpringNode}. Its profiles are the beans of a version. */
@SpringBootConfiguration(proxyBeanMethods = false)
@EnableAutoConfiguration(
        excludeName = "org.springframework.boot.autoconfigure.integration.IntegrationAutoConfiguration")
@EnableScheduling
public class JobsApplication {
    static final long RUN_MS = 2_000;

    public static void main(String[] args) {
        SpringApplication.run(JobsApplication.class, args);
    }

    private static void print(String kind, String subject) {
        System.out.println("EVENT " + System.currentTimeMillis() + " " + kind + " " + subject);
    }

    record Job(String name) {
        @Scheduled(cron = "${ticks}", scheduler = "muster")
        void run() throws InterruptedException {
            print("start", name);
            Thread.sleep(RUN_MS);
            print("end", name);
        }
    }

    @Bean
    @Profile("invoices")
    Job invoices() {
        return new Job("invoices");
    }

    @Bean
    @Profile("reports")
    Job reports() {
        return new Job("reports");
    }

    /** A sole bean that takes any resource. */
    @Bean
    @Profile("orders")
    Workload orders() {
        return new Workload() {
            @Override
            public void prepare(Partition partition) {
                print("call", partition.resource());
            }

            @Override
            public void lead(Ownership ownership) {
                print("call", ownership.partition().resource());
            }

            @Override
            public void release(Ownership ownership, Duration timeLeft) {}

            @Override
            public void drop(Partition partition) {
                print("call", partition.resource());
            }
        };
    }

    @Bean
    @Profile("orders")
    MusterCustomizer resources() {
        return member -> member.resource("orders", ResourceSpec.of(3, 1)).handlesAll();
    }
}
