package cdc;

import io.debezium.embedded.Connect;
import io.debezium.engine.DebeziumEngine;
import java.io.IOException;
import java.util.Properties;
import java.util.function.Consumer;

/** Debezium's embedded engine on a thread of its own. */
record Engine(DebeziumEngine<?> debezium, Delivery delivery, Thread thread) {
    private static final long CLOSE_RETRY_MS = 50;

    /** @param onFailure gets the reason if the engine stops by itself */
    static Engine start(Properties config, Delivery delivery, Consumer<String> onFailure) {
        config.put("provide.transaction.metadata", "true"); // the delivery needs the end of each transaction
        config.put("errors.max.retries", "0"); // a former owner must not reconnect to the slot
        DebeziumEngine<?> debezium = DebeziumEngine.create(Connect.class)
                .using(config)
                .notifying(delivery)
                .using((succeeded, message, error) -> {
                    if (!succeeded) {
                        onFailure.accept("its connector has failed: " + message);
                    }
                })
                .build();
        Thread thread = new Thread(debezium, "debezium-" + config.get("name"));
        thread.start();
        return new Engine(debezium, delivery, thread);
    }

    /** Returns when the engine has flushed its offset and closed its connections. */
    void stop() throws IOException, InterruptedException {
        while (thread.isAlive()) {
            try {
                debezium.close();
            } catch (IllegalStateException startingOrStopping) {
                // The engine refuses to close in both states.
            }
            thread.join(CLOSE_RETRY_MS);
        }
    }
}
