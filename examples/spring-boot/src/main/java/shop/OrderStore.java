package shop;

import java.util.List;
import java.util.function.Consumer;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.stereotype.Component;
import org.springframework.transaction.support.TransactionTemplate;

/** The orders and their outbox. Every transaction checks the token row first, so the database rejects a former owner. */
@Component
class OrderStore {
    /** The right to write to one partition. */
    record Token(String resource, int partition, long epoch) {}

    /** The database has seen a later owner. */
    static final class StaleOwnerException extends RuntimeException {
        private static final long serialVersionUID = 1;

        StaleOwnerException(Token token) {
            super("The database has a higher epoch than " + token
                    + ". If this persists, see 'If epochs restart' in Muster's docs/recipes.md.");
        }
    }

    private final JdbcTemplate sql;
    private final TransactionTemplate transactions;

    OrderStore(JdbcTemplate sql, TransactionTemplate transactions) {
        this.sql = sql;
        this.transactions = transactions;
        sql.execute("SELECT 1"); // opens the pool before the node gets work, and fails the start on a wrong password
    }

    void claim(Token token) {
        sql.update("INSERT INTO owner VALUES (?, ?, 0) ON CONFLICT DO NOTHING", token.resource(), token.partition());
        fenced(token, () -> {});
    }

    /** A repeated id has no effect. */
    void add(Token token, String customer, long id) {
        fenced(token, () -> {
            if (sql.update("INSERT INTO orders VALUES (?, ?) ON CONFLICT DO NOTHING", id, customer) == 1) {
                sql.update("INSERT INTO outbox VALUES (?, ?)", token.partition(), id);
            }
        });
    }

    /** Passes each new order to {@code receiver} at least once. */
    void publish(Token token, Consumer<Long> receiver) {
        List<Long> ids = sql.queryForList(
                "SELECT id FROM outbox WHERE part = ? ORDER BY id LIMIT 100", Long.class, token.partition());
        if (!ids.isEmpty()) {
            fenced(token, () -> {
                for (long id : ids) {
                    receiver.accept(id);
                    sql.update("DELETE FROM outbox WHERE part = ? AND id = ?", token.partition(), id);
                }
            });
        }
    }

    /** The update locks the row until the commit, so no successor can claim the partition in between. */
    private void fenced(Token token, Runnable work) {
        transactions.executeWithoutResult(status -> {
            String claim = "UPDATE owner SET epoch = ? WHERE resource = ? AND part = ? AND epoch <= ?";
            if (sql.update(claim, token.epoch(), token.resource(), token.partition(), token.epoch()) == 0) {
                throw new StaleOwnerException(token);
            }
            work.run();
        });
    }
}
