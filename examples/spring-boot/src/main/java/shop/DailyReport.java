package shop;

import java.time.LocalDate;
import java.time.ZoneOffset;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.stereotype.Component;
import org.springframework.transaction.support.TransactionTemplate;

/** Counts the orders once a day. Each new owner starts the job, so the database remembers the last run. */
@Component
class DailyReport {
    private final JdbcTemplate sql;
    private final TransactionTemplate transactions;

    DailyReport(JdbcTemplate sql, TransactionTemplate transactions) {
        this.sql = sql;
        this.transactions = transactions;
    }

    void runUnlessDone() {
        LocalDate today = LocalDate.now(ZoneOffset.UTC);
        transactions.executeWithoutResult(status -> {
            if (sql.update("INSERT INTO job_run VALUES ('report', ?) ON CONFLICT DO NOTHING", today) == 1) {
                sql.update("INSERT INTO report SELECT CAST(? AS DATE), count(*) FROM orders", today);
            }
        });
    }
}
