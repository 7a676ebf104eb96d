package io.muster.it.packaging;

import static org.assertj.core.api.Assertions.assertThat;

import io.muster.it.Browser;
import io.muster.it.Distribution;
import io.muster.it.Script;
import io.muster.it.build.ManualPages;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.openqa.selenium.Keys;

/** The generated parts of the distribution: completion, man pages, the site, checksums and the SBOM. */
@Tag("packaging-1")
class ManualIT {
    @TempDir
    Path dir;

    @Test
    void bashCompletes() throws Exception {
        assertThat(Script.run(dir, """
                set +e; source "$DIST/completion/muster.bash"
                COMP_WORDS=(muster brokers dr); COMP_CWORD=2; COMP_LINE="muster brokers dr"; _complete_muster; echo "${COMPREPLY[@]}"
                """)).isEqualTo("drain\n");
    }

    @Test
    void fishCompletes() throws Exception {
        Script.require("fish");
        assertThat(Script.run(dir, """
                fish --no-config -c 'source $DIST/completion/muster.fish; complete -C "muster brokers dr"; complete -C "muster brokers drain 3 --lea"'
                """)).startsWith("drain\t").contains("--leaders-only\t");
    }

    @Test
    void zshCompletes() throws Exception {
        Script.require("zsh");
        assertThat(Script.run(dir, """
                zsh -fc '_describe() { print -l ${(P)2} }; words=(bin/muster brokers dr); CURRENT=3; PREFIX=dr; source $DIST/completion/_muster'
                """)).contains("\ndrain:").doesNotContain("quorum:");
    }

    @Test
    void eachCommandHasAManPage() throws Exception {
        Script.require("man");
        assertThat(Script.run(dir, "man --warnings -M \"$DIST/man\" muster-brokers-drain"))
                .contains("--leaders-only", "Default: 10s")
                .doesNotContain("warning");
    }

    @Test
    void checksumsFitAndTheSbomNamesTheLibraries() throws Exception {
        Script.require("sha256sum");
        assertThat(Script.run(dir, "cd \"$DIST/..\"; sha256sum -c ./*.sha256")).contains(".tar.gz: OK", ".deb: OK");
        assertThat(Distribution.home().resolve("sbom.cdx.json"))
                .content()
                .contains("CycloneDX", "ratis-server")
                .doesNotContain("commonmark", "junit");
    }

    @Test
    void everyLinkOfTheSiteLeadsToAFileAndAHeading() throws IOException {
        Set<String> broken = new TreeSet<>();
        // Doclint checks the references inside the javadoc.
        Path javadoc = Distribution.home().resolve("site/api");
        try (Stream<Path> files = Files.walk(Distribution.home().resolve("site"))) {
            for (Path page : files.filter(file -> file.toString().endsWith(".html") && !file.startsWith(javadoc))
                    .toList()) {
                for (String link : Script.found("(?:href|src)=\"(?!http)([^\"]+)", Files.readString(page))) {
                    String[] parts = link.split("#", 2);
                    Path target = parts[0].isEmpty() ? page : page.resolveSibling(parts[0]);
                    if (!Files.exists(target) || (parts.length > 1 && !hasAnchor(target, parts[1]))) {
                        broken.add(page.getFileName() + ": " + link);
                    }
                }
            }
        }
        assertThat(broken).isEmpty();
    }

    /** The pages of the examples are not converted to HTML. */
    private static boolean hasAnchor(Path file, String anchor) throws IOException {
        return file.toString().endsWith(".md")
                ? new ManualPages(file.resolveSibling(".")).exists(file.getFileName() + "#" + anchor)
                : Files.readString(file).contains("id=\"" + anchor + "\"");
    }

    @Test
    void theSiteIsSearchedWithoutAServer() throws IOException {
        try (Browser browser = new Browser()) {
            browser.open(page("runbooks/index"));
            browser.type("input", "quorum lost");
            browser.sees("#results a", "Quorum lost");
            assertThat(browser.evaluate("document.querySelector('#results a').href"))
                    .endsWith("/lost-majority.html#quorum-lost-recover-from-one-voter");
            browser.type("input", "enable TLS");
            browser.sees("#results a", "Security: Enable TLS");
            browser.type("input", "periodic jobs");
            browser.sees("#results a", "Callbacks: Periodic jobs");
            browser.type("input", "rolling update");
            browser.sees("#results a", "Deploys: ");
            browser.type("input", "replace voter");
            browser.sees("#results", "Replace a voter");
            browser.press("Cluster operations: Replace a voter");
            browser.sees("article", "muster quorum add-voter 2");
            browser.inspect("site");
        }
    }

    @Test
    void codeIsColouredInBothSchemes() throws IOException {
        try (Browser browser = new Browser()) {
            browser.open(page("embedding"));
            browser.sees(".language-java .hljs-keyword", "import");
            browser.sees(".language-xml .hljs-name", "dependency");
            String colour = "getComputedStyle(document.querySelector('%s')).color";
            assertThat(browser.evaluate(colour.formatted(".hljs-keyword")))
                    .isNotEqualTo(browser.evaluate(colour.formatted("pre")));
            browser.inspect("site-code");
            browser.screen(1440, 1250, "dark");
            browser.inspect("site-code-dark");
        }
    }

    @Test
    void theNavigationMarksTheCurrentPage() {
        try (Browser browser = new Browser()) {
            browser.open(page("security"));
            browser.sees("nav [aria-current=page]", "Security");
            assertThat(browser.evaluate("document.querySelectorAll('[aria-current]').length"))
                    .isEqualTo("1");
            browser.open(page("runbooks/MusterDiskFull"));
            browser.sees("nav [aria-current=true]", "Respond to an alert");
        }
    }

    @Test
    void aButtonCopiesItsCodeBlockOrSelectsItWithoutAClipboard() throws IOException {
        String command = "muster backup create muster.backup";
        try (Browser browser = new Browser()) {
            browser.screen(390, 844, "dark");
            browser.open(page("backup"));
            browser.inspect("site-phone");
            browser.press("Copy");
            browser.sees(".code button", "Copied");
            browser.type("input", Keys.chord(Keys.SHIFT, Keys.INSERT));
            assertThat(browser.evaluate("document.querySelector('input').value"))
                    .isEqualTo(command);

            browser.open(page("backup"));
            browser.evaluate("delete Navigator.prototype.clipboard");
            browser.press("Copy");
            assertThat(browser.evaluate("getSelection().toString().trim()")).isEqualTo(command);
        }
    }

    private static String page(String name) {
        return Distribution.home()
                .resolve("site/docs/" + name + ".html")
                .toUri()
                .toString();
    }
}
