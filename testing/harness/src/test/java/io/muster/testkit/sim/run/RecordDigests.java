package io.muster.testkit.sim.run;

import com.google.protobuf.CodedOutputStream;
import io.muster.log.v1.Record;
import io.muster.testkit.sim.node.PlantedBugs;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.stream.LongStream;
import java.util.zip.CRC32C;

/**
 * Prints a digest of the records that each simulated seed commits, without the sentences of the history. Equal digests show that two builds
 * decide alike. {@code .ci/compare-decisions} runs this source file on both.
 */
public final class RecordDigests {
    private static final Duration EACH = Duration.ofSeconds(144);

    private RecordDigests() {}

    /** Takes the first and the last seed. */
    public static void main(String[] arguments) {
        LongStream.rangeClosed(Long.parseLong(arguments[0]), Long.parseLong(arguments[1]))
                .forEach(seed -> System.out.printf("seed %d %08x%n", seed, digest(seed, PlantedBugs.NONE, EACH)));
    }

    static long digest(long seed, PlantedBugs bugs, Duration duration) {
        CRC32C digest = new CRC32C();
        Simulation simulation = new Simulation(seed, bugs);
        simulation.observe(applied -> {
            digest.update(applied.batch().getCause().getKindValue());
            applied.batch().getRecordsList().forEach(record -> digest.update(bytes(record)));
        });
        try {
            simulation.run(duration, () -> true);
        } catch (RuntimeException e) { // SimulationFailed, whose package differs between builds
            // Both builds must then fail after the same records.
            System.err.println("The run of seed " + seed + " breaks an invariant; see 'muster simulate'.");
        }
        return digest.getValue();
    }

    /** With sorted maps, whose order otherwise differs between JVMs. */
    private static byte[] bytes(Record record) {
        byte[] bytes = new byte[record.getSerializedSize()];
        CodedOutputStream out = CodedOutputStream.newInstance(bytes);
        out.useDeterministicSerialization();
        try {
            record.writeTo(out);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return bytes;
    }
}
