package consumer;

import org.slf4j.LoggerFactory;

/** What this program does with its own libraries, after Muster was there. */
final class Others {
    private Others() {}

    static void use() {
        LoggerFactory.getLogger(Others.class).info("slf4j of {}", LoggerFactory.class.getProtectionDomain().getCodeSource());
    }
}
