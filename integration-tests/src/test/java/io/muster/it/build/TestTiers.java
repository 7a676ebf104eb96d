package io.muster.it.build;

import com.sun.source.tree.AnnotationTree;
import com.sun.source.tree.ClassTree;
import com.sun.source.tree.CompilationUnitTree;
import com.sun.source.tree.MethodTree;
import com.sun.source.tree.ModifiersTree;
import com.sun.source.tree.Tree;
import com.sun.source.tree.VariableTree;
import com.sun.source.util.JavacTask;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import javax.tools.JavaCompiler;
import javax.tools.StandardJavaFileManager;
import javax.tools.ToolProvider;

/** Finds the tier of each test. It parses sources, because the test classes of other modules may not be compiled. Not thread-safe. */
final class TestTiers {
    private static final Set<String> TEST_ANNOTATIONS =
            Set.of("Test", "ParameterizedTest", "RepeatedTest", "TestFactory", "TestTemplate", "ArchTest");

    private final Set<String> suites;
    private final Set<String> usedTiers = new TreeSet<>();
    private final List<String> problems = new ArrayList<>();

    TestTiers(Set<String> suites, List<Path> sources) throws IOException {
        this.suites = suites;
        JavaCompiler javac = ToolProvider.getSystemJavaCompiler();
        try (StandardJavaFileManager files = javac.getStandardFileManager(null, null, StandardCharsets.UTF_8)) {
            JavacTask task = (JavacTask) javac.getTask(
                    null, files, null, List.of("-proc:none"), null, files.getJavaFileObjectsFromPaths(sources));
            for (CompilationUnitTree unit : task.parse()) {
                for (Tree declaration : unit.getTypeDecls()) {
                    if (declaration instanceof ClassTree type) {
                        String name = type.getSimpleName().toString();
                        visit(
                                name,
                                type,
                                Set.of(),
                                isDiscovered(name, unit.getSourceFile().getName()));
                    }
                }
            }
        }
    }

    /** One line for each test that would run in no tier, or in several. */
    List<String> problems() {
        return problems;
    }

    Set<String> usedTiers() {
        return usedTiers;
    }

    private static boolean isDiscovered(String name, String file) {
        return file.endsWith("/" + name + ".java")
                && (name.endsWith("Test") || (name.endsWith("IT") && file.contains("/integration-tests/")));
    }

    private void visit(String topLevel, ClassTree type, Set<String> inherited, boolean isDiscovered) {
        Set<String> tags = tags(inherited, type.getModifiers());
        for (Tree member : type.getMembers()) {
            if (member instanceof ClassTree inner) {
                visit(topLevel, inner, tags, isDiscovered && hasAny(inner.getModifiers(), Set.of("Nested")));
            } else if (member instanceof MethodTree method && hasAny(method.getModifiers(), TEST_ANNOTATIONS)) {
                check(topLevel, method.getName(), tags(tags, method.getModifiers()), isDiscovered);
            } else if (member instanceof VariableTree rule && hasAny(rule.getModifiers(), TEST_ANNOTATIONS)) {
                check(topLevel, rule.getName(), tags, isDiscovered);
            }
        }
    }

    private void check(String topLevel, CharSequence name, Set<String> tags, boolean isDiscovered) {
        boolean usesProcesses = topLevel.endsWith("IT");
        List<String> tiers = tags.isEmpty() && !usesProcesses
                ? List.of("default")
                : tags.stream()
                        .filter(tag ->
                                tag.equals("gate") || suites.contains(tag) || (usesProcesses && tag.equals("smoke")))
                        .toList();
        usedTiers.addAll(tiers);
        String test = topLevel + "." + name;
        if (!isDiscovered) {
            problems.add(
                    test
                            + " never runs: its class must be a *Test or, in integration-tests, an *IT, with its own file or @Nested");
        } else if (tiers.isEmpty()) {
            problems.add(test + " is in no tier: its tags are " + tags);
        } else if (tiers.size() > 1) {
            problems.add(test + " is in several tiers: " + tiers);
        }
    }

    /** The scripts search for the plain form of the annotation. Any other form stays as it is, so that it matches no tier. */
    private static Set<String> tags(Set<String> inherited, ModifiersTree modifiers) {
        Set<String> tags = new TreeSet<>(inherited);
        for (AnnotationTree annotation : modifiers.getAnnotations()) {
            if (Set.of("Tag", "Tags", "ArchTag").contains(simpleName(annotation))) {
                tags.add(annotation.toString().replaceFirst("^@(?:Arch)?Tag\\(\"([^\"]*)\"\\)$", "$1"));
            }
        }
        return tags;
    }

    private static boolean hasAny(ModifiersTree modifiers, Set<String> annotations) {
        return modifiers.getAnnotations().stream().map(TestTiers::simpleName).anyMatch(annotations::contains);
    }

    private static String simpleName(AnnotationTree annotation) {
        return annotation.getAnnotationType().toString().replaceFirst(".*\\.", "");
    }
}
