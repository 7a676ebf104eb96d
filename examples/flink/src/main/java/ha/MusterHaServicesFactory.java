package ha;

import java.util.Map;
import java.util.concurrent.Executor;
import org.apache.flink.configuration.Configuration;
import org.apache.flink.configuration.ConfigurationUtils;
import org.apache.flink.configuration.IllegalConfigurationException;
import org.apache.flink.runtime.highavailability.HighAvailabilityServices;
import org.apache.flink.runtime.highavailability.HighAvailabilityServicesFactory;
import org.apache.flink.runtime.highavailability.HighAvailabilityServicesUtils;

/** Flink creates this in job managers, task managers and clients. It reads Muster's keys from Flink's configuration. */
public final class MusterHaServicesFactory implements HighAvailabilityServicesFactory {
    private static final String PREFIX = "high-availability.muster.";
    private static final String BOOTSTRAP_SERVERS = "controller.quorum.bootstrap.servers";

    @Override
    public HighAvailabilityServices createHAServices(Configuration config, Executor executor) throws Exception {
        Map<String, String> keys = ConfigurationUtils.getPrefixedKeyValuePairs(PREFIX, config);
        String servers = keys.get(BOOTSTRAP_SERVERS);
        if (servers == null) {
            throw new IllegalConfigurationException("Set " + PREFIX + BOOTSTRAP_SERVERS
                    + " to the Muster listeners of the job managers: host:port,host:port.");
        }
        Election election =
                new Election(keys, HighAvailabilityServicesUtils.getClusterHighAvailableStoragePath(config));
        return new MusterHaServices(config, executor, election, servers);
    }
}
