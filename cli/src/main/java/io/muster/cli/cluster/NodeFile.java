package io.muster.cli.cluster;

import io.muster.config.SecurityKeys;
import io.muster.config.SecurityMode;
import io.muster.error.MusterException;
import io.muster.node.config.NodeConfig;
import io.muster.node.config.NodeConfigReader;
import io.muster.text.SavedText;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Optional;
import java.util.Set;

/**
 * How to reach the cluster of a node, according to its config file.
 *
 * @param bootstrap the listeners of voters, "host:port,host:port"
 * @param usesTls whether to connect with the certificate that the file names
 */
record NodeFile(String bootstrap, boolean usesTls) {
    /**
     * Empty for a file that only provides a certificate.
     *
     * @throws MusterException INVALID_ARGUMENT if it names no certificate and is not a valid config of a node
     */
    static Optional<NodeFile> read(Path file) {
        Set<String> keys;
        try {
            keys = SavedText.properties(file).stringPropertyNames();
        } catch (IOException e) {
            return Optional.empty(); // reading the credentials reports it
        }
        // Checked first: on a node, the environment could complete a user's file to the config of that node.
        if (keys.stream().allMatch(key -> key.startsWith("security."))) {
            return Optional.empty();
        }
        boolean namesKey = keys.contains(SecurityKeys.KEY_FILE.name());
        NodeConfig config;
        try {
            config = NodeConfigReader.read(file);
        } catch (MusterException e) {
            if (namesKey) {
                return Optional.empty(); // the node may get its other values from its environment or program
            }
            throw e;
        }
        boolean usesTls = config.settings().isGiven(SecurityKeys.MODE)
                ? config.get(SecurityKeys.MODE) != SecurityMode.OFF
                : namesKey;
        return Optional.of(new NodeFile(config.controllerAddresses(), usesTls));
    }
}
