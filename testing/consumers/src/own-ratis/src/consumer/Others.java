package consumer;

import java.lang.management.ManagementFactory;
import javax.management.JMException;
import javax.management.ObjectName;
import org.apache.ratis.metrics.MetricRegistries;
import org.apache.ratis.metrics.MetricRegistryInfo;

/** This program's Ratis still reports its metrics after Muster has run. */
final class Others {
    private Others() {}

    static void use() throws JMException {
        MetricRegistries registries = MetricRegistries.global();
        registries.enableJmxReporter();
        registries.create(new MetricRegistryInfo("node", "shop", "orders", "Orders")).counter("placed").inc();
        if (ManagementFactory.getPlatformMBeanServer().queryNames(new ObjectName("shop*:*"), null).isEmpty()) {
            throw new IllegalStateException("no Ratis metrics in JMX; the provider is " + registries.getClass());
        }
    }
}
