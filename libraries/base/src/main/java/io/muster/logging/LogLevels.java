package io.muster.logging;

import java.io.IOException;
import java.io.InputStream;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.logging.Level;
import java.util.logging.Logger;
import org.slf4j.ILoggerFactory;
import org.slf4j.LoggerFactory;

/**
 * Sets log levels in the library behind SLF4J, which has no API for that. Supports Logback, Log4j 2, slf4j-simple and
 * {@code java.util.logging}, without depending on them.
 */
public abstract class LogLevels {
    private static final SafeLogger LOG = SafeLogger.of(LogLevels.class);

    /** A change of levels. */
    public interface Adjustment {
        void apply(LogLevels levels) throws ReflectiveOperationException, IOException;
    }

    private LogLevels() {}

    /** Applies {@code adjustment} if the application's library is supported. Never throws. */
    public static void adjust(Adjustment adjustment) {
        try {
            ILoggerFactory factory = LoggerFactory.getILoggerFactory();
            switch (factory.getClass().getName()) {
                case "ch.qos.logback.classic.LoggerContext" -> adjustment.apply(new Logback(factory));
                case "org.apache.logging.slf4j.Log4jLoggerFactory" -> adjustment.apply(new Log4j(factory));
                case "org.slf4j.simple.SimpleLoggerFactory", "org.slf4j.impl.SimpleLoggerFactory" ->
                    adjustment.apply(new Simple());
                case "org.slf4j.jul.JDK14LoggerFactory", "org.slf4j.impl.JDK14LoggerFactory" ->
                    adjustment.apply(new Jul());
                default -> LOG.debug("Cannot set log levels in {}", factory.getClass());
            }
        } catch (ReflectiveOperationException | IOException | RuntimeException | LinkageError e) {
            LOG.debug("Cannot set log levels", e);
        }
    }

    /** Whether this logger has a level of its own, as opposed to an inherited one. */
    public abstract boolean isSet(String logger) throws ReflectiveOperationException, IOException;

    /**
     * Sets the level of a logger that has none of its own.
     *
     * @param level WARN, ERROR or OFF
     */
    public final void setDefault(String logger, String level) throws ReflectiveOperationException, IOException {
        if (!isSet(logger)) {
            set(logger, level);
        }
    }

    abstract void set(String logger, String level) throws ReflectiveOperationException;

    private static Object call(Object target, String method) throws ReflectiveOperationException {
        return target.getClass().getMethod(method).invoke(target);
    }

    private static Class<?> classBeside(ILoggerFactory factory, String name) throws ClassNotFoundException {
        return Class.forName(name, true, factory.getClass().getClassLoader());
    }

    private static final class Logback extends LogLevels {
        private final ILoggerFactory factory;

        Logback(ILoggerFactory factory) {
            this.factory = factory;
        }

        @Override
        public boolean isSet(String logger) throws ReflectiveOperationException {
            return call(factory.getLogger(logger), "getLevel") != null;
        }

        @Override
        void set(String logger, String level) throws ReflectiveOperationException {
            Class<?> type = classBeside(factory, "ch.qos.logback.classic.Level");
            Object target = factory.getLogger(logger);
            target.getClass()
                    .getMethod("setLevel", type)
                    .invoke(target, type.getField(level).get(null));
        }
    }

    private static final class Log4j extends LogLevels {
        private final ILoggerFactory factory;

        Log4j(ILoggerFactory factory) {
            this.factory = factory;
        }

        @Override
        public boolean isSet(String logger) throws ReflectiveOperationException {
            Object context = classBeside(factory, "org.apache.logging.log4j.core.LoggerContext")
                    .getMethod("getContext", boolean.class)
                    .invoke(null, false);
            return ((Map<?, ?>) call(call(context, "getConfiguration"), "getLoggers")).containsKey(logger);
        }

        @Override
        void set(String logger, String level) throws ReflectiveOperationException {
            Class<?> type = classBeside(factory, "org.apache.logging.log4j.Level");
            classBeside(factory, "org.apache.logging.log4j.core.config.Configurator")
                    .getMethod("setLevel", String.class, type)
                    .invoke(null, logger, type.getField(level).get(null));
        }
    }

    /** A logger reads its level once, when it is created. */
    private static final class Simple extends LogLevels {
        private static final String PREFIX = "org.slf4j.simpleLogger.log.";

        @Override
        public boolean isSet(String logger) throws IOException {
            Properties file = new Properties();
            ClassLoader loader = Thread.currentThread().getContextClassLoader();
            try (InputStream in = (loader == null ? ClassLoader.getSystemClassLoader() : loader)
                    .getResourceAsStream("simplelogger.properties")) {
                if (in != null) {
                    file.load(in);
                }
            }
            return System.getProperty(PREFIX + logger) != null || file.containsKey(PREFIX + logger);
        }

        @Override
        void set(String logger, String level) {
            System.setProperty(PREFIX + logger, level);
        }
    }

    private static final class Jul extends LogLevels {
        /** The JDK forgets the level of a logger that nobody refers to. */
        private static final List<Logger> ADJUSTED = new ArrayList<>();

        @Override
        public boolean isSet(String logger) {
            return Logger.getLogger(logger).getLevel() != null;
        }

        @Override
        void set(String logger, String level) {
            Logger target = Logger.getLogger(logger);
            target.setLevel(
                    switch (level) {
                        case "WARN" -> Level.WARNING;
                        case "ERROR" -> Level.SEVERE;
                        default -> Level.OFF;
                    });
            synchronized (ADJUSTED) {
                ADJUSTED.add(target);
            }
        }
    }
}
