package io.muster.it.build;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import javax.xml.parsers.DocumentBuilderFactory;
import javax.xml.parsers.ParserConfigurationException;
import org.w3c.dom.Element;
import org.w3c.dom.NodeList;
import org.xml.sax.SAXException;

/** Lists the tests that a build skipped, in whole or in part, from the Surefire and Failsafe reports of all modules. Needs only the JDK. */
public final class SkippedTests {
    /** Starts the line that {@code Skip.note} prints when a test leaves out one of its checks. */
    private static final String PARTIAL = "skipped: ";

    private static final List<String> REPORT_DIRECTORIES =
            List.of("target/surefire-reports", "target/failsafe-reports");

    private SkippedTests() {}

    /**
     * Prints the skips.
     *
     * @param args the root of the source tree; the start of the build (ISO 8601), because older reports are ignored; optionally a file of
     *     allowed skips, and then any other skip ends the process with exit code 1
     */
    public static void main(String[] args) throws IOException {
        List<String> skips = find(Path.of(args[0]), Instant.parse(args[1]));
        System.out.println("Skipped tests: " + skips.size());
        skips.forEach(skip -> System.out.println("  " + skip));
        List<String> unlisted = args.length > 2 ? unlisted(skips, Files.readAllLines(Path.of(args[2]))) : List.of();
        if (!unlisted.isEmpty()) {
            System.err.println(
                    "These skips are not allowed. Provide what the tests need, or add the lines to " + args[2] + ":");
            unlisted.forEach(System.err::println);
            System.exit(1);
        }
    }

    static List<String> unlisted(List<String> skips, List<String> allowed) {
        return skips.stream()
                .filter(skip -> allowed.stream().map(String::strip).noneMatch(skip::equals))
                .toList();
    }

    /** One line for each skip: {@code Class.method: reason}. */
    static List<String> find(Path root, Instant since) throws IOException {
        List<String> skips = new ArrayList<>();
        List<Path> modules = list(root, "*");
        for (Path group : list(root, "{integrations,libraries,packaging,testing}")) {
            modules.addAll(list(group, "*"));
        }
        for (Path module : modules) {
            for (String directory : REPORT_DIRECTORIES) {
                for (Path report : list(module.resolve(directory), "TEST-*.xml")) {
                    if (!Files.getLastModifiedTime(report).toInstant().isBefore(since)) {
                        elements(parse(report), "testcase")
                                .flatMap(SkippedTests::skipsOf)
                                .forEach(skips::add);
                    }
                }
            }
        }
        return skips.stream().distinct().sorted().toList();
    }

    private static List<Path> list(Path directory, String glob) throws IOException {
        List<Path> found = new ArrayList<>();
        if (Files.isDirectory(directory)) {
            try (var entries = Files.newDirectoryStream(directory, glob)) {
                entries.forEach(found::add);
            }
        }
        return found;
    }

    private static Stream<String> skipsOf(Element test) {
        // Surefire appends the report suffix to the class name, and parameter types to the method name.
        String name = test.getAttribute("classname").replaceAll("\\(.*|[^(]*\\.", "") + "."
                + test.getAttribute("name").replaceFirst("\\(.*", "");
        Stream<String> partial = elements(test, "system-out")
                .flatMap(out -> out.getTextContent().lines())
                .filter(line -> line.startsWith(PARTIAL))
                .map(line -> line.substring(PARTIAL.length()));
        return Stream.concat(elements(test, "skipped").map(SkippedTests::reason), partial)
                .map(reason -> name + ": " + reason);
    }

    /** A disabled test has a message; an aborted one has a stack trace. */
    private static String reason(Element skipped) {
        String text = skipped.hasAttribute("message") ? skipped.getAttribute("message") : skipped.getTextContent();
        return text.strip()
                .lines()
                .findFirst()
                .orElse("no reason given")
                .replaceFirst("^(\\S+Exception: )?(Assumption failed: )?", "");
    }

    private static Stream<Element> elements(Element parent, String tag) {
        NodeList nodes = parent.getElementsByTagName(tag);
        return IntStream.range(0, nodes.getLength()).mapToObj(i -> (Element) nodes.item(i));
    }

    private static Element parse(Path report) throws IOException {
        try {
            return DocumentBuilderFactory.newInstance()
                    .newDocumentBuilder()
                    .parse(report.toFile())
                    .getDocumentElement();
        } catch (ParserConfigurationException | SAXException e) {
            throw new IOException("Cannot parse the test report " + report + ": run the tests again.", e);
        }
    }
}
