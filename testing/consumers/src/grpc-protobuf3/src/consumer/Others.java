package consumer;

import com.google.protobuf.StringValue;
import io.grpc.Grpc;
import io.grpc.InsecureChannelCredentials;
import io.grpc.ManagedChannel;
import io.muster.agent.Ownership;
import io.muster.agent.Workload;
import io.muster.testkit.Rehearsal;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.Objects;
import java.util.jar.JarFile;

/** What this program does with its own libraries, after Muster was there. */
final class Others {
    private Others() {}

    static void use() {
        ManagedChannel channel = Grpc.newChannelBuilder("localhost:1", InsecureChannelCredentials.create())
                .build();
        channel.shutdownNow();
        System.out.println("protobuf of this program: " + StringValue.of("3").toByteString());

        Rehearsal.of(Object::new, (broker, world) -> new Idle())
                .seeds(1, 1)
                .duration(Duration.ofMinutes(1))
                .run();
        try (JarFile sources = new JarFile(System.getProperty("muster.sources"))) {
            Objects.requireNonNull(
                    sources.getEntry("io/muster/client/MusterAdmin.java"), "the sources jar lacks the client");
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static final class Idle implements Workload {
        @Override
        public void lead(Ownership ownership) {}

        @Override
        public void release(Ownership ownership, Duration timeLeft) {}
    }
}
