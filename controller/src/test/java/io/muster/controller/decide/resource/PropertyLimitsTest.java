package io.muster.controller.decide.resource;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.muster.controller.decide.Decider;
import io.muster.rpc.v1.AlterResourceRequest;
import io.muster.rpc.v1.CreateResourceReply;
import io.muster.rpc.v1.CreateResourceRequest;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class PropertyLimitsTest {
    private static final String LONGEST = "x".repeat(15_936 - "sql".length());

    private final Decider decider = Decider.cluster(1);

    private void create(Map<String, String> properties) {
        decider.run(new CreateResource(CreateResourceRequest.newBuilder()
                .setName("task")
                .setPartitions(1)
                .setReplicas(1)
                .putAllProperties(properties)
                .build()));
    }

    private CreateResourceReply set(String name, String value) {
        return decider.run(AlterResource.of(AlterResourceRequest.newBuilder()
                .setName("task")
                .putProperties(name, value)
                .build()));
    }

    @Test
    void oneValueMayTakeTheWholeTotalAndSurvivesASnapshot() {
        create(Map.of("sql", LONGEST));

        assertThat(decider.reloaded().resource("task").orElseThrow().policy().properties())
                .isEqualTo(Map.of("sql", LONGEST));
        assertThatThrownBy(() -> set("a", "")).hasMessageContaining("15937 characters in total and the limit is 15936");
    }

    @Test
    void theTotalTheCountAndTheNamesAreLimited() {
        assertThatThrownBy(() -> create(Map.of("sql", LONGEST + "x"))).hasMessageContaining("the limit is 15936");
        assertThatThrownBy(() -> create(Map.of("n".repeat(250), ""))).hasMessageContaining("longest name has 250");
        Map<String, String> many = IntStream.range(0, 33).boxed().collect(Collectors.toMap(i -> "p" + i, i -> ""));
        assertThatThrownBy(() -> create(many)).hasMessageContaining("33 properties");
    }

    @Test
    void theSentenceStaysShortAndShowsTheChange() {
        create(Map.of("a", "x".repeat(5_000), "m", "1", "z", "x".repeat(5_000)));

        assertThat(set("m", "2").getMessage()).endsWith("properties m=2 instead of m=1 (2 more unchanged)");
        assertThat(set("a", "y".repeat(5_000)).getMessage()).hasSizeLessThan(700);
    }

    @Test
    void theSentenceHasNoPassword() {
        create(Map.of("db.password", "old one"));

        assertThat(set("db.password", "new one").getMessage())
                .endsWith("properties db.password=REDACTED instead of db.password=REDACTED");
    }
}
