package io.muster.quorum.engine;

import io.muster.logging.LogLevels;
import java.util.logging.Level;
import java.util.logging.Logger;
import org.apache.ratis.RaftConfigKeys;
import org.apache.ratis.thirdparty.io.grpc.netty.NettyServerBuilder;
import org.slf4j.LoggerFactory;

/**
 * The default log levels of Muster's Ratis. Ratis logs hundreds of lines at a start, and warns with a stack trace whenever a peer is down;
 * Muster reports these events itself. Errors and warnings about the disk remain. Thread-safe.
 */
public final class RatisLogLevels {
    /** From a class, so that a relocated Ratis is found and the application's own is left alone. */
    private static final String RATIS = RaftConfigKeys.class.getPackageName();

    /** Ratis's gRPC logs through the JDK, which forgets the level of a logger that nobody refers to. */
    private static final Logger TCP_METRICS =
            Logger.getLogger(NettyServerBuilder.class.getPackageName() + ".TcpMetrics");

    private RatisLogLevels() {}

    /** Does nothing if the application has set a level for Ratis. Call it before Ratis creates its loggers. */
    public static synchronized void setDefaults() {
        if (TCP_METRICS.getLevel() == null) {
            TCP_METRICS.setLevel(Level.WARNING);
        }
        LogLevels.adjust(levels -> {
            if (levels.isSet(RATIS)) {
                return;
            }
            if (LoggerFactory.getLogger(RATIS).isWarnEnabled()) { // never louder than the application wants
                levels.setDefault(RATIS, "ERROR");
                levels.setDefault(RATIS + ".server.raftlog", "WARN");
                levels.setDefault(RATIS + ".server.storage", "WARN");
            }
            levels.setDefault(RATIS + ".grpc.server.GrpcLogAppender", "OFF");
        });
    }
}
