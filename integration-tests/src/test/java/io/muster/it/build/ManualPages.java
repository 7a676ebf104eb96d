package io.muster.it.build;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.FileVisitResult;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.SimpleFileVisitor;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/** The Markdown pages of a source tree, and their anchors. Not thread-safe. */
public final class ManualPages {
    private static final Set<String> NOT_SOURCES = Set.of("target", "node_modules", ".git");
    private static final Pattern CODE_BLOCK = Pattern.compile("(?ms)^ *```.*?^ *```");
    private static final Pattern HEADING = Pattern.compile("(?m)^#+ (.*)");

    private final Path root;
    private final Map<Path, Set<String>> anchors = new HashMap<>();

    public ManualPages(Path root) {
        this.root = root;
    }

    /** The files outside build directories whose path, relative to the root, matches. */
    public List<Path> files(String regex) throws IOException {
        Pattern wanted = Pattern.compile(regex);
        List<Path> found = new ArrayList<>();
        Files.walkFileTree(root, new SimpleFileVisitor<>() {
            @Override
            public FileVisitResult preVisitDirectory(Path dir, BasicFileAttributes attributes) {
                return NOT_SOURCES.contains(String.valueOf(dir.getFileName()))
                        ? FileVisitResult.SKIP_SUBTREE
                        : FileVisitResult.CONTINUE;
            }

            @Override
            public FileVisitResult visitFile(Path file, BasicFileAttributes attributes) {
                if (wanted.matcher(root.relativize(file).toString()).matches()) {
                    found.add(file);
                }
                return FileVisitResult.CONTINUE;
            }
        });
        return found;
    }

    /** @param target a path relative to the root, with an optional anchor */
    public boolean exists(String target) {
        String[] parts = target.split("#", 2);
        Path file = root.resolve(parts[0]);
        return Files.exists(file)
                && (parts.length == 1
                        || anchors.computeIfAbsent(file, ManualPages::anchorsOf).contains(parts[1]));
    }

    /** As GitHub and the site derive it. */
    public static String anchor(String heading) {
        return heading.strip()
                .toLowerCase(Locale.ROOT)
                .replaceAll("[^\\w -]", "")
                .replace(' ', '-');
    }

    /** A page without its code blocks. */
    static String prose(Path page) {
        try {
            return CODE_BLOCK.matcher(Files.readString(page)).replaceAll("");
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static Set<String> anchorsOf(Path page) {
        return HEADING.matcher(prose(page))
                .results()
                .map(heading -> anchor(heading.group(1)))
                .collect(Collectors.toSet());
    }
}
