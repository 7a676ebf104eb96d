package consumer;

import io.moquette.broker.Server;
import io.moquette.broker.config.MemoryConfig;
import java.io.IOException;
import java.util.Properties;
import org.quartz.Scheduler;
import org.quartz.SchedulerException;
import org.quartz.impl.StdSchedulerFactory;

/** What this program does with its own libraries, after Muster was there. */
final class Others {
    private Others() {}

    static void use() throws IOException, SchedulerException {
        Properties properties = new Properties();
        properties.setProperty("host", "127.0.0.1");
        properties.setProperty("port", "0");
        properties.setProperty("persistence_enabled", "false");
        properties.setProperty("telemetry_enabled", "false");
        Server broker = new Server();
        broker.startServer(new MemoryConfig(properties));
        System.out.println("consumer: an MQTT broker listens on port " + broker.getPort());
        broker.stopServer();

        Scheduler scheduler = StdSchedulerFactory.getDefaultScheduler();
        scheduler.start();
        scheduler.shutdown(true);
        System.out.println("consumer: the scheduler has run");
    }
}
