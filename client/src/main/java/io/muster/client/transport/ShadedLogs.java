package io.muster.client.transport;

import io.muster.logging.LogLevels;
import org.slf4j.LoggerFactory;

/** The default log level of the shaded libraries. At DEBUG, which is Logback's default, gRPC logs every frame with its content. */
final class ShadedLogs {
    private static final String SHADED = "io.muster.shaded";

    private ShadedLogs() {}

    /** Does nothing if the application has set a level for them. Call it before Netty starts. */
    static void setDefault() {
        if (LoggerFactory.getLogger(SHADED).isDebugEnabled()) {
            LogLevels.adjust(levels -> levels.setDefault(SHADED, "WARN"));
        }
    }
}
