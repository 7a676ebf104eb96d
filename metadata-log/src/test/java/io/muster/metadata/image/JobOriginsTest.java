package io.muster.metadata.image;

import static org.assertj.core.api.Assertions.assertThat;

import io.muster.metadata.image.broker.BrokerLimits;
import io.muster.metadata.image.broker.CodeTags;
import io.muster.metadata.image.broker.JobOrigins;
import io.muster.metadata.image.resource.Reserved;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class JobOriginsTest {
    private static Map<String, String> tags(JobOrigins origins, Collection<String> jobs) {
        Map<String, String> tags = new HashMap<>(Map.of("disk", "ssd"));
        jobs.forEach(job -> tags.putAll(CodeTags.of(job)));
        tags.putAll(origins.tagBeside(tags));
        return tags;
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "billing", "a, b=c: ${d} 'ü' #100%\n"})
    void theTagsKeepTheOriginsAmongChosenNames(String application) {
        JobOrigins origins = JobOrigins.of(application, Map.of("b.run", "B", "d.run", "D"));
        Map<String, String> tags = tags(origins, List.of("a", "b.run", "c", "d.run", "e"));

        assertThat(JobOrigins.in(tags)).isEqualTo(origins);
        assertThat(CodeTags.others(tags)).containsOnlyKeys("disk");
        assertThat(JobOrigins.in(Reserved.shown(tags))).isEqualTo(JobOrigins.NONE);
    }

    @Test
    void onlyAnotherApplicationWithAnotherClassConflicts() {
        JobOrigins own = JobOrigins.of("billing", Map.of("run", "Invoices", "other", "Other"));

        assertThat(own.conflictsWith(JobOrigins.of("shipping", Map.of("run", "Labels"))))
                .containsExactly("run");
        assertThat(own.conflictsWith(JobOrigins.of("billing", Map.of("run", "Labels"))))
                .isEmpty();
        assertThat(own.conflictsWith(JobOrigins.of("shipping", Map.of("run", "Invoices", "third", "Labels"))))
                .isEmpty();
        assertThat(own.conflictsWith(JobOrigins.in(CodeTags.of("run"))))
                .as("a chosen name")
                .isEmpty();
    }

    @Test
    void aThousandJobsWithTheLongestNamesStillFit() {
        Map<String, String> classes = new HashMap<>();
        for (int i = 0; i < 1_000; i++) {
            classes.put("%0200d".formatted(i), "com.example.Job" + i);
        }
        Map<String, String> tags = tags(JobOrigins.of("billing", classes), classes.keySet());
        assertThat(BrokerLimits.namesBytes(classes.keySet(), tags)).isLessThan(BrokerLimits.NAMES_BYTES_MAX);
    }
}
