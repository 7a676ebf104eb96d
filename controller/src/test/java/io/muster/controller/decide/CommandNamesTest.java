package io.muster.controller.decide;

import static org.assertj.core.api.Assertions.assertThat;

import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.importer.ClassFileImporter;
import io.muster.controller.decide.request.AdminChange;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("gate")
class CommandNamesTest {
    /** The values of the metrics' label {@code command}. A new command is added here, and none is changed. */
    private static final String LABELS = """
            advance-operations alter-resource announce-endpoints assign-node-id balance begin-generation bootstrap
            change-operation change-ready-sets clear-checkpoints continue-hand-overs correct-replicas
            create-resource delete-resource delete-unused-names elect-by-position elect-leader end-hold enter-election fence-broker
            finalize-level forget-brokers free-broker-id grant-leaderless grant-overdue grow-resource lease-over
            leave-elections lift-hold migrate-operator-fences move-leader note-jobs note-voters pause-balance raise-level
            reassign-partition record-inventory record-timing register-broker release-partition
            report-leads report-loads report-lost-replicas report-ready report-released report-written
            retry-drops save-checkpoints set-checkpoint set-cordon set-fence set-policy set-revocation set-settings
            set-traits shrink-resource start-operation stop-broker tick-clock unfence-broker withdraw-leases
            """;

    @Test
    void everyCommandKeepsItsLabel() {
        List<JavaClass> commands = new ClassFileImporter()
                .importPath("target/classes/io/muster/controller/decide").stream()
                        .filter(type -> type.isRecord() && type.isTopLevelClass() && type.isAssignableTo(Command.class))
                        .filter(type -> !type.isEquivalentTo(AdminChange.class))
                        .toList();

        assertThat(commands).noneMatch(type -> type.tryGetMethod("name").isPresent());
        assertThat(commands)
                .map(type -> CommandNames.BY_CLASS.get(type.reflect()))
                .containsExactlyInAnyOrder(LABELS.strip().split("\\s+"));
    }
}
