package io.muster.it.build;

import static org.assertj.core.api.Assertions.assertThat;

import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.domain.JavaClasses;
import com.tngtech.archunit.core.importer.ClassFileImporter;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The picture of modules and packages in docs/packages.md is what the classes say. */
@Tag("packaging-1")
class DependencyPictureTest {
    private static final Path PAGE = Path.of("..", "docs", "packages.md");
    private static final String BEGIN = "<!-- picture:begin -->\n";
    private static final String END = "<!-- picture:end -->";
    /** A module's classes are in its target/classes, or in its jar there. */
    private static final Pattern MODULE = Pattern.compile("/([a-z-]+)/target/");

    /** Module to the modules it uses. */
    private final Map<String, Set<String>> modules = new TreeMap<>();
    /** Module to its packages, each with the packages of the same module that it uses. */
    private final Map<String, Map<String, Set<String>>> packages = new TreeMap<>();

    @Test
    void thePictureIsWhatTheClassesSay() throws IOException {
        look(new ClassFileImporter()
                .withImportOption(new ArchitectureTest.NoTests())
                .importPackages("io.muster"));
        String now = Files.readString(PAGE);
        String head = now.substring(0, now.indexOf(BEGIN) + BEGIN.length());
        String drawn = head + draw() + now.substring(now.indexOf(END));
        if (Boolean.getBoolean("rewrite")) {
            Files.writeString(PAGE, drawn);
        }
        assertThat(Files.readString(PAGE))
                .as("docs/packages.md is stale; write it anew by running this test with -Drewrite=true")
                .isEqualTo(drawn);
    }

    private void look(JavaClasses classes) {
        for (JavaClass user : classes) {
            String module = moduleOf(user);
            Set<String> uses = modules.computeIfAbsent(module, m -> new TreeSet<>());
            Set<String> near = packages.computeIfAbsent(module, m -> new TreeMap<>())
                    .computeIfAbsent(user.getPackageName(), p -> new TreeSet<>());
            user.getDirectDependenciesFromSelf().forEach(dependency -> {
                JavaClass used = dependency.getTargetClass().getBaseComponentType();
                if (!isOurs(used)) {
                    return;
                }
                if (!moduleOf(used).equals(module)) {
                    uses.add(moduleOf(used));
                } else if (!used.getPackageName().equals(user.getPackageName())) {
                    near.add(used.getPackageName());
                }
            });
        }
    }

    /** Libraries under names of ours are in the jars only. */
    private static boolean isOurs(JavaClass c) {
        String room = c.getPackageName();
        return room.startsWith("io.muster")
                && !room.startsWith("io.muster.shaded")
                && c.getSource().isPresent();
    }

    private static String moduleOf(JavaClass c) {
        String place = c.getSource().orElseThrow().getUri().toString();
        Matcher matcher = MODULE.matcher(place);
        assertThat(matcher.find()).as(place).isTrue();
        return matcher.group(1);
    }

    private String draw() {
        StringBuilder picture = new StringBuilder("```mermaid\nflowchart TD\n");
        modules.forEach((module, uses) -> direct(uses, modules)
                .forEach(used -> picture.append("  ")
                        .append(module)
                        .append(" --> ")
                        .append(used)
                        .append('\n')));
        picture.append("```\n\n## Packages\n\n```\n");
        packages.forEach((module, rooms) -> {
            picture.append(module).append('\n');
            rooms.forEach((room, uses) -> {
                picture.append("  ").append(shorten(room));
                Set<String> direct = direct(uses, rooms);
                if (!direct.isEmpty()) {
                    picture.append(" -> ")
                            .append(String.join(
                                    ", ",
                                    direct.stream()
                                            .map(DependencyPictureTest::shorten)
                                            .toList()));
                }
                picture.append('\n');
            });
        });
        return picture.append("```\n").toString();
    }

    private static String shorten(String room) {
        return room.equals("io.muster") ? "(top)" : room.substring("io.muster.".length());
    }

    /** Those of {@code uses} that are not reached through another one of them. */
    private static Set<String> direct(Set<String> uses, Map<String, Set<String>> all) {
        Set<String> direct = new TreeSet<>(uses);
        uses.forEach(used -> direct.removeAll(reached(used, all)));
        return direct;
    }

    private static Set<String> reached(String from, Map<String, Set<String>> all) {
        Set<String> reached = new TreeSet<>(all.getOrDefault(from, Set.of()));
        Set.copyOf(reached).forEach(next -> reached.addAll(reached(next, all)));
        return reached;
    }
}
