package io.muster.cli;

import io.muster.node.NodeVersion;
import picocli.CommandLine.IVersionProvider;

/** The versions of Muster and the JVM. */
public final class Version implements IVersionProvider {
    @Override
    public String[] getVersion() {
        return new String[] {"muster " + NodeVersion.CURRENT, "java " + Runtime.version()};
    }
}
