package io.muster.it.build;

import static org.assertj.core.api.Assertions.assertThat;

import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.domain.JavaModifier;
import com.tngtech.archunit.core.importer.ClassFileImporter;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Queue;
import java.util.Set;
import java.util.regex.Pattern;

/** The public API is every public type in the packages listed here, unless it is named "Internal…" or is an auto-configuration. */
public final class PublicApi {
    static final List<String> PACKAGES = List.of(
            "io.muster",
            "io.muster.agent",
            "io.muster.camel",
            "io.muster.client",
            "io.muster.error",
            "io.muster.exit",
            "io.muster.members",
            "io.muster.routes",
            "io.muster.spring",
            "io.muster.testkit",
            "io.muster.testkit.cluster");

    /** Generated from the .proto files, whose compatibility has rules of its own. */
    static final Set<String> MESSAGE_PACKAGES = Set.of("io.muster.log.v1", "io.muster.rpc.v1");

    private PublicApi() {}

    /** All types but the generated ones. */
    public static List<Class<?>> types() {
        Pattern inPackages = Pattern.compile(".*/(" + String.join("|", PACKAGES).replace('.', '/') + ")/[^/]+");
        List<Class<?>> types = new ArrayList<>();
        new ClassFileImporter()
                        .withImportOption(new ArchitectureTest.NoTests())
                        .withImportOption(location -> location.matches(inPackages))
                        .importPackages(PACKAGES)
                        .stream()
                        .filter(type ->
                                isPublic(type) && !type.getSimpleName().matches("Internal.*|.*AutoConfiguration"))
                        .forEach(type -> types.add(type.reflect()));
        types.sort(Comparator.comparing(Class::getName));
        assertThat(types).hasSizeGreaterThan(PACKAGES.size());
        return types;
    }

    /** The generated types that the API names, and those that they name in turn, such as their builders and the types of their fields. */
    public static Set<Class<?>> messages() {
        Set<Class<?>> messages = new HashSet<>();
        Queue<Class<?>> unread = new ArrayDeque<>(types());
        while (!unread.isEmpty()) {
            ApiPrinter printer = new ApiPrinter(unread.remove());
            printer.print();
            for (Class<?> type : printer.mentioned()) {
                // An interface is the OrBuilder of a message, and only repeats its getters.
                if (MESSAGE_PACKAGES.contains(type.getPackageName()) && !type.isInterface() && messages.add(type)) {
                    unread.add(type);
                }
            }
        }
        return messages;
    }

    /** A public type inside one that is not public cannot be named by users. */
    private static boolean isPublic(JavaClass type) {
        return type.getModifiers().contains(JavaModifier.PUBLIC)
                && type.getEnclosingClass().map(PublicApi::isPublic).orElse(true);
    }
}
