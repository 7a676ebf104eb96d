package io.muster.controller.decide;

import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.classes;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.MessageLite;
import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.domain.JavaClasses;
import com.tngtech.archunit.core.domain.JavaField;
import com.tngtech.archunit.core.domain.JavaModifier;
import com.tngtech.archunit.core.domain.JavaParameterizedType;
import com.tngtech.archunit.core.domain.JavaType;
import com.tngtech.archunit.core.importer.ClassFileImporter;
import com.tngtech.archunit.lang.ArchCondition;
import com.tngtech.archunit.lang.ArchRule;
import com.tngtech.archunit.lang.ConditionEvents;
import com.tngtech.archunit.lang.SimpleConditionEvent;
import io.muster.config.Settings;
import io.muster.metadata.image.MetadataImage;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * A command decides by its image, its context and itself. So it must be a value: what the controller changes meanwhile cannot be
 * part of it, or a replay would decide otherwise.
 */
@Tag("gate")
class CommandsAreValuesTest {
    private static final Set<String> VALUES = Set.of(
            String.class.getName(),
            Class.class.getName(),
            Boolean.class.getName(),
            Integer.class.getName(),
            Long.class.getName(),
            OptionalLong.class.getName(),
            Double.class.getName(),
            Settings.class.getName());

    /** Safe if the constructor copies them. */
    private static final Set<String> COPIED = Set.of(List.class.getName(), Set.class.getName(), Map.class.getName());

    private static final ArchRule COMMANDS_ARE_VALUES = classes()
            .that()
            .areAssignableTo(Command.class)
            .and()
            .areNotInterfaces()
            .should(new ArchCondition<>("be records of immutable values") {
                @Override
                public void check(JavaClass command, ConditionEvents events) {
                    String problem = command.isRecord() ? problemOf(command) : "is no record";
                    if (!problem.isEmpty()) {
                        events.add(SimpleConditionEvent.violated(command, command.getName() + " " + problem));
                    }
                }
            });

    /** What can change in a record; empty if nothing can. */
    private static String problemOf(JavaClass record) {
        long collections = 0;
        for (JavaField field : record.getFields()) {
            if (field.getModifiers().contains(JavaModifier.STATIC)) {
                continue;
            }
            if (!isValue(field.getType())) {
                return "has the component " + field.getName() + ", which can change";
            }
            collections += COPIED.contains(field.getRawType().getName()) ? 1 : 0;
        }
        long copies = record.getConstructors().stream()
                .flatMap(constructor -> constructor.getMethodCallsFromSelf().stream())
                .filter(call -> call.getTarget().getName().equals("copyOf"))
                .count();
        return copies < collections ? "does not copy all its collections" : "";
    }

    private static boolean isValue(JavaType type) {
        JavaClass erased = type.toErasure();
        if (COPIED.contains(erased.getName())) {
            return type instanceof JavaParameterizedType of
                    && of.getActualTypeArguments().stream().allMatch(CommandsAreValuesTest::isValue);
        }
        return erased.isPrimitive()
                || erased.isEnum()
                || VALUES.contains(erased.getName())
                || erased.isAssignableTo(MessageLite.class)
                || erased.isAssignableTo(Command.class)
                || (erased.isRecord() && problemOf(erased).isEmpty());
    }

    @Test
    void everyCommandIsAValue() {
        COMMANDS_ARE_VALUES.check(new ClassFileImporter().importPath("target/classes"));
    }

    private record ReadsTheShell(int id, Set<Integer> shared) implements Command<Boolean> {
        @Override
        public String name() {
            return "planted";
        }

        @Override
        public Decision<Boolean> decide(MetadataImage image, DecisionContext context) {
            return Decision.nothing(shared.contains(id));
        }
    }

    @Test
    void oneThatReadsWhatTheShellChangesIsFound() {
        JavaClasses planted = new ClassFileImporter().importClasses(ReadsTheShell.class);
        assertThatThrownBy(() -> COMMANDS_ARE_VALUES.check(planted))
                .isInstanceOf(AssertionError.class)
                .hasMessageContaining("does not copy all its collections");
    }
}
