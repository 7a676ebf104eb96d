package io.muster.controller.decide;

import java.util.Locale;

/** Caches {@link Command#name}, which every decision reads. */
final class CommandNames extends ClassValue<String> {
    static final CommandNames BY_CLASS = new CommandNames();

    @Override
    protected String computeValue(Class<?> command) {
        return command.getSimpleName().replaceAll("(?<=.)(?=[A-Z])", "-").toLowerCase(Locale.ROOT);
    }
}
