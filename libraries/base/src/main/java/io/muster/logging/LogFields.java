package io.muster.logging;

import java.util.ArrayList;
import java.util.List;
import org.slf4j.MDC;

/**
 * Fields of all log lines that this thread writes until {@link #close}, also of those of an application: slf4j's mapped diagnostic context.
 * Never throws, like {@link SafeLogger}. For one thread.
 */
public final class LogFields implements AutoCloseable {
    private final List<String> names = new ArrayList<>();

    /** Adds a field, unless its value is empty. */
    public LogFields with(String name, Object value) {
        String text = value.toString();
        if (!text.isEmpty()) {
            names.add(name);
            safely(() -> MDC.put(name, text));
        }
        return this;
    }

    @Override
    public void close() {
        safely(() -> names.forEach(MDC::remove));
    }

    private static void safely(Runnable call) {
        try {
            call.run();
        } catch (RuntimeException | LinkageError e) {
            SafeLogger.told(e);
        }
    }
}
