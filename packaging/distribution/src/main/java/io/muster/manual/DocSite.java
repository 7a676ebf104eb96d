package io.muster.manual;

import com.google.gson.Gson;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.commonmark.Extension;
import org.commonmark.ext.gfm.tables.TablesExtension;
import org.commonmark.ext.heading.anchor.HeadingAnchorExtension;
import org.commonmark.parser.Parser;
import org.commonmark.renderer.html.HtmlRenderer;

/** The Markdown pages as a static site that needs no server. {@code docs/README.md} is its navigation. Not thread-safe. */
final class DocSite {
    private static final List<Extension> EXTENSIONS =
            List.of(TablesExtension.create(), HeadingAnchorExtension.create());
    private static final Path CONTENTS = Path.of("docs/README.md");
    private static final Pattern HEADING = Pattern.compile("<h[1-3] id=\"([^\"]*)\">(.*?)</h[1-3]>");
    private static final String HIGHLIGHT_JS = "/META-INF/resources/webjars/highlightjs/11.11.1/";

    private final Path root;
    private final Path site;
    /** Relative to the root. */
    private final Set<Path> pages = new TreeSet<>();
    /** The search index: address, title and text of each section, the last two with HTML entities. */
    private final List<List<String>> sections = new ArrayList<>();

    /** @param site a directory at the top of the distribution, so that links to other files than pages lead there */
    DocSite(Path root, Path site) throws IOException {
        this.root = root.normalize();
        this.site = site;
        try (Stream<Path> top = Files.list(this.root);
                Stream<Path> docs = Files.walk(this.root.resolve("docs"))) {
            Stream.concat(top, docs)
                    .filter(file -> file.toString().endsWith(".md"))
                    .map(this.root::relativize)
                    .forEach(pages::add);
        }
    }

    void write() throws IOException {
        Path design = root.resolve("packaging/distribution/src/site");
        String frame = Files.readString(design.resolve("page.html"));
        for (Path page : pages) {
            String up = "../".repeat(page.getNameCount() - 1);
            String body = render(page, up);
            Manual.write(
                    site.resolve(address(page)),
                    frame.replace("{{up}}", up)
                            .replace("{{title}}", index(page, body))
                            .replace("{{navigation}}", navigation(page, up))
                            .replace("{{body}}", body));
        }
        for (String file : List.of("site.css", "search.js", "page.js", "code.js")) {
            Manual.write(site.resolve(file), Files.readString(design.resolve(file)));
        }
        Manual.write(site.resolve("sections.js"), "const sections = " + new Gson().toJson(sections) + ";\n");
        // The main script has all other languages of the pages.
        String highlighter = highlightJs("highlight.min.js") + "\n" + highlightJs("languages/properties.min.js");
        Manual.write(site.resolve("highlight.js"), highlighter);
    }

    private static String highlightJs(String file) throws IOException {
        try (InputStream script = DocSite.class.getResourceAsStream(HIGHLIGHT_JS + file)) {
            if (script == null) {
                throw new IOException(
                        HIGHLIGHT_JS + file + " is missing; use the version of packaging/distribution/pom.xml");
            }
            return new String(script.readAllBytes(), StandardCharsets.UTF_8);
        }
    }

    /** Marks the link to the page or, if it is not listed, the link to the index of its directory. */
    private String navigation(Path page, String up) throws IOException {
        String html = render(CONTENTS, up).replaceAll("<h1.*</h1>| id=\"[^\"]*\"", "");
        String link = "href=\"" + up + address(page) + "\"";
        String index = "href=\"" + up + address(page.resolveSibling("README.md")) + "\"";
        return html.contains(link)
                ? html.replace(link, link + " aria-current=\"page\"")
                : html.replace(index, index + " aria-current=\"true\"");
    }

    private String render(Path page, String up) throws IOException {
        return HtmlRenderer.builder()
                .extensions(EXTENSIONS)
                .attributeProviderFactory(context -> (node, tag, attributes) -> attributes.computeIfPresent(
                        tag.equals("img") ? "src" : "href", (name, link) -> relink(page, link, up)))
                .build()
                .render(Parser.builder().extensions(EXTENSIONS).build().parse(Files.readString(root.resolve(page))));
    }

    private String relink(Path page, String link, String up) {
        if (link.matches("([a-z]+:|#).*")) {
            return link;
        }
        String file = link.split("#", 2)[0];
        Path target = page.resolveSibling(file).normalize();
        return up + (pages.contains(target) ? address(target) : "../" + target) + link.substring(file.length());
    }

    private static String address(Path page) {
        return page.toString().replace("README.md", "index.md").replaceFirst("\\.md$", ".html");
    }

    /** Adds the sections of a page to the search. Returns its title. */
    private String index(Path page, String body) {
        List<MatchResult> headings = HEADING.matcher(body).results().toList();
        String title =
                headings.isEmpty() ? page.toString() : text(headings.get(0).group(2));
        for (int i = 0; i < headings.size(); i++) {
            MatchResult heading = headings.get(i);
            int end = i + 1 < headings.size() ? headings.get(i + 1).start() : body.length();
            sections.add(List.of(
                    address(page) + "#" + heading.group(1),
                    i == 0 ? title : title + ": " + text(heading.group(2)),
                    text(body.substring(heading.end(), end))));
        }
        return title;
    }

    private static String text(String html) {
        return html.replaceAll("<[^>]*>", "").replaceAll("\\s+", " ").strip();
    }
}
