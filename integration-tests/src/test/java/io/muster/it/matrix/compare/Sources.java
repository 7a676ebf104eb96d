package io.muster.it.matrix.compare;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** The source files that determine what an experiment records. */
record Sources(List<Path> files) {
    /** Tests, and the classes that only they use. */
    private static final Pattern LEFT_OUT = Pattern.compile(".*Test\\.java|(Trial|Version|package-info)\\.java");
    /** A literal, which is group 1, or text that has no effect. */
    private static final Pattern TOKEN = Pattern.compile(
            "(\"(?:[^\"\\\\\n]|\\\\.)*+\"|'(?:[^'\\\\\n]|\\\\.)++')|//[^\n]*|(?s:/\\*.*?\\*/)|(?m:^import [^\n]*)|\\s");

    /** @param root the directory of the package {@code io.muster.it} */
    static Sources below(Path root) throws IOException {
        List<Path> files = new ArrayList<>(List.of(root.resolve("StoreNode.java")));
        for (String name : List.of("matrix", "store")) {
            try (Stream<Path> all = Files.list(root.resolve(name))) {
                all.filter(Sources::isUsed).sorted().forEach(files::add);
            }
        }
        return new Sources(files);
    }

    private static boolean isUsed(Path file) {
        String name = file.getFileName().toString();
        return name.endsWith(".java") && !LEFT_OUT.matcher(name).matches();
    }

    /** Changes with the code, but not with its comments, imports or layout. */
    String key() throws IOException {
        StringBuilder code = new StringBuilder();
        for (Path file : files) {
            code.append(TOKEN.matcher(Files.readString(file)).replaceAll("$1"));
        }
        String joined = code.toString().replace("\"+\"", ""); // the formatter splits long literals
        return UUID.nameUUIDFromBytes(joined.getBytes(UTF_8)).toString();
    }
}
