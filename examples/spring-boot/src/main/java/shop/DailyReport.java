package shop;

import io.muster.Workloads;
import io.muster.agent.Workload;
import java.time.Duration;
import java.time.LocalDate;
import java.time.ZoneOffset;
import java.util.concurrent.ScheduledExecutorService;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.transaction.support.TransactionTemplate;

/** Counts the orders once a day. Each new owner starts the job, so the database remembers the last run. */
@Configuration
class DailyReport {
    private final JdbcTemplate sql;
    private final TransactionTemplate transactions;

    DailyReport(JdbcTemplate sql, TransactionTemplate transactions) {
        this.sql = sql;
        this.transactions = transactions;
    }

    @Bean
    Workload daily(ScheduledExecutorService threads) {
        return Workloads.periodic(threads, Duration.ofMinutes(1), ownership -> runUnlessDone());
    }

    private void runUnlessDone() {
        LocalDate today = LocalDate.now(ZoneOffset.UTC);
        transactions.executeWithoutResult(status -> {
            if (sql.update("INSERT INTO job_run VALUES ('report', ?) ON CONFLICT DO NOTHING", today) == 1) {
                sql.update("INSERT INTO report SELECT CAST(? AS DATE), count(*) FROM orders", today);
            }
        });
    }
}
