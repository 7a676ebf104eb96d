package io.muster.it.compat;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import com.google.protobuf.Descriptors.EnumValueDescriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Message;
import io.muster.log.v1.Batch;
import io.muster.log.v1.SnapshotChunk;
import io.muster.log.v1.SnapshotHeader;
import io.muster.metadata.record.DownConverter;
import io.muster.metadata.record.LogCodec;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Converts a sample of every field and enum value of the feed, and compares the result with the recorded schema of the target level. */
class DownConversionTest {
    private static final List<Message> SAMPLES = Stream.<Message>of(
                    Batch.getDefaultInstance(), SnapshotHeader.getDefaultInstance(), SnapshotChunk.getDefaultInstance())
            .flatMap(type -> samples(type).stream())
            .toList();

    static IntStream levels() {
        return IntStream.rangeClosed(LogCodec.OLDEST_RUNNING_LEVEL, LogCodec.NEWEST_LEVEL);
    }

    @ParameterizedTest
    @MethodSource("levels")
    void aReaderGetsExactlyTheDefinitionsOfItsLevel(int level) throws IOException {
        Baseline.failOn(
                findings(DownConverter.to(level), known(level)),
                "Complete the DownStep for readers of format level " + level);
    }

    @Test
    void plantedMistakesAreFound() throws IOException {
        Set<String> older = known(LogCodec.NEWEST_LEVEL);
        older.removeAll(Set.of("muster.log.v1.SnapshotHeader.log_id", "muster.log.v1.CauseKind.QUORUM_CHANGE"));
        assertThat(findings(DownConverter.NONE, older))
                .containsExactly(
                        "leaked: muster.log.v1.CauseKind.QUORUM_CHANGE", "leaked: muster.log.v1.SnapshotHeader.log_id");
        assertThat(findings(DownConverter.NONE.withoutCheckpoints(), known(LogCodec.NEWEST_LEVEL)))
                .anyMatch(finding -> finding.startsWith("changed: ") && finding.contains("Record.checkpoints"));
    }

    private static Set<String> known(int level) throws IOException {
        return Baseline.read(new LogSchemas(Baseline.HOME, false).file(level)).stream()
                .map(line -> line.replaceFirst(" .*", ""))
                .collect(Collectors.toCollection(TreeSet::new));
    }

    private static List<String> findings(DownConverter converter, Set<String> known) {
        Set<String> found = new TreeSet<>();
        for (Message sample : SAMPLES) {
            Optional<? extends Message> converted = convert(converter, sample);
            converted.stream()
                    .flatMap(result -> definitions(result).stream())
                    .filter(name -> !known.contains(name))
                    .forEach(name -> found.add("leaked: " + name));
            if (known.containsAll(definitions(sample))
                    && converted.filter(sample::equals).isEmpty()) {
                found.add("changed: " + definitions(sample));
            }
        }
        return List.copyOf(found);
    }

    private static Optional<? extends Message> convert(DownConverter converter, Message sample) {
        if (sample instanceof Batch batch) {
            return Optional.of(converter.convert(batch));
        }
        if (sample instanceof SnapshotHeader header) {
            return Optional.of(converter.convert(header));
        }
        return converter.convert((SnapshotChunk) sample);
    }

    /** One message for each path to a scalar field or an enum value. */
    private static List<Message> samples(Message empty) {
        List<Message> samples = new ArrayList<>();
        for (FieldDescriptor field : empty.getDescriptorForType().getFields()) {
            for (Object value : values(empty, field)) {
                Message.Builder sample = empty.toBuilder();
                samples.add((field.isRepeated() ? sample.addRepeatedField(field, value) : sample.setField(field, value))
                        .build());
            }
        }
        return samples.isEmpty() ? List.of(empty) : samples;
    }

    private static List<?> values(Message parent, FieldDescriptor field) {
        return switch (field.getJavaType()) {
            case INT -> List.of(1);
            case LONG -> List.of(1L);
            case FLOAT -> List.of(1f);
            case DOUBLE -> List.of(1d);
            case BOOLEAN -> List.of(true);
            case STRING -> List.of("a");
            case BYTE_STRING -> List.of(ByteString.copyFromUtf8("a"));
            case ENUM -> field.getEnumType().getValues();
            case MESSAGE -> samples(parent.toBuilder().newBuilderForField(field).build());
        };
    }

    /** The full names of the fields and enum values in a message. */
    private static List<String> definitions(Message message) {
        List<String> names = new ArrayList<>();
        message.getAllFields().forEach((field, content) -> {
            names.add(field.getFullName());
            for (Object value : content instanceof List<?> many ? many : List.of(content)) {
                if (value instanceof Message nested) {
                    names.addAll(definitions(nested));
                } else if (value instanceof EnumValueDescriptor choice) {
                    names.add(choice.getType().getFullName() + "." + choice.getName());
                }
            }
        });
        return names;
    }
}
