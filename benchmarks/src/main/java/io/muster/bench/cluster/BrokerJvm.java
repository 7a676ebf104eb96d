package io.muster.bench.cluster;

import io.muster.bench.cluster.Members.Query;
import java.util.Base64;
import java.util.BitSet;
import java.util.List;

/** A process that runs {@link Members}. Not thread-safe. */
record BrokerJvm(LineProcess process) {
    void awaitUnfenced() {
        String line = process.readLine();
        if (!line.equals(Members.READY)) {
            throw new IllegalStateException("Unexpected output of a brokers' JVM: " + line);
        }
    }

    long count(Query query) {
        return Long.parseLong(process.ask(query.name()));
    }

    /** The partitions that have a valid owner in this JVM. */
    BitSet valid() {
        return BitSet.valueOf(Base64.getDecoder().decode(process.ask(Query.VALID.name())));
    }

    static BitSet valid(List<BrokerJvm> jvms) {
        BitSet valid = new BitSet();
        jvms.forEach(jvm -> valid.or(jvm.valid()));
        return valid;
    }

    static long count(List<BrokerJvm> jvms, Query query) {
        return jvms.stream().mapToLong(jvm -> jvm.count(query)).sum();
    }
}
