package io.muster.bench;

import io.muster.cli.cert.CertificateAuthority;
import io.muster.config.SecurityMode;
import io.muster.config.Voter;
import io.muster.config.ports.ClusterLayout;
import io.muster.config.ports.FreePorts;
import io.muster.metadata.log.LogListener;
import io.muster.metadata.log.MetadataLog;
import io.muster.metadata.storage.StorageDirectory;
import io.muster.quorum.QuorumSettings;
import io.muster.quorum.engine.RatisMetadataLog;
import io.muster.security.Identity;
import io.muster.security.Principal;
import io.muster.security.Refusals;
import io.muster.security.TransportSecurity;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.UUID;
import java.util.function.BiFunction;
import java.util.stream.IntStream;

/** Three voters of one quorum in this JVM, on loopback, each with its own formatted storage. */
final class Voters implements AutoCloseable {
    static final int COUNT = 3;

    private final List<StorageDirectory> storages = new ArrayList<>();
    private final List<MetadataLog> logs = new ArrayList<>();
    private final List<TransportSecurity> securities = new ArrayList<>();
    private final String clusterId = UUID.randomUUID().toString();

    Voters(Path directory) {
        this(directory, false);
    }

    /** @param isSecured they connect by TLS, each with a certificate of its own */
    Voters(Path directory, boolean isSecured) {
        CertificateAuthority authority =
                isSecured ? CertificateAuthority.create(directory.resolve("ca"), "bench", Duration.ofDays(1)) : null;
        var layout = new ClusterLayout(directory, COUNT, COUNT, id -> "127.0.0.1", new FreePorts(new Random())::next);
        List<Voter> voters = IntStream.rangeClosed(1, COUNT)
                .mapToObj(id -> new Voter(id, layout.quorumListener(id)))
                .toList();
        for (int id = 1; id <= COUNT; id++) {
            layout.format(id, clusterId);
            storages.add(StorageDirectory.open(layout.dataDir(id), id));
            QuorumSettings settings = QuorumSettings.of(
                    voters, "127.0.0.1", layout.quorumListener(id).port());
            securities.add(authority == null ? TransportSecurity.OFF : secured(authority, id, directory.resolve("ca")));
            logs.add(new RatisMetadataLog(settings, storages.get(id - 1), securities.get(id - 1)));
        }
    }

    private static TransportSecurity secured(CertificateAuthority authority, int id, Path directory) {
        Identity identity = Identity.open(authority.issue(
                new Principal("bench", Principal.Kind.NODE, Integer.toString(id)),
                List.of("127.0.0.1"),
                Duration.ofDays(1),
                directory));
        return new TransportSecurity(
                SecurityMode.REQUIRED, true, Optional.of(identity), new Refusals((kind, method) -> {}));
    }

    String clusterId() {
        return clusterId;
    }

    List<MetadataLog> logs() {
        return List.copyOf(logs);
    }

    /** Starts every voter with a listener of its own, concurrently: a quorum needs two of them. */
    void start(BiFunction<Integer, MetadataLog, LogListener> listener) {
        List<Thread> threads = new ArrayList<>();
        for (int i = 0; i < COUNT; i++) {
            MetadataLog log = logs.get(i);
            LogListener logListener = listener.apply(i, log);
            Thread thread = new Thread(() -> log.start(logListener), "start-voter-" + (i + 1));
            thread.start();
            threads.add(thread);
        }
        for (Thread thread : threads) {
            try {
                thread.join();
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
                throw new IllegalStateException("interrupted while voters started", e);
            }
        }
    }

    @Override
    public void close() {
        logs.forEach(MetadataLog::close);
        storages.forEach(StorageDirectory::close);
        securities.forEach(TransportSecurity::close);
    }
}
