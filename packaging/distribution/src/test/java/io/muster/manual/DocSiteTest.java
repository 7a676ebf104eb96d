package io.muster.manual;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class DocSiteTest {
    @Test
    void imagesPointToTheDocsDirectoryBesideTheSite(@TempDir Path site) throws IOException {
        new DocSite(Path.of("../..").toAbsolutePath(), site).write();

        assertThat(Path.of("../../docs/images/status-page.png")).isNotEmptyFile();
        assertThat(site.resolve("index.html")).content().contains("src=\"../docs/images/status-page.png\"");
        assertThat(site.resolve("docs/observing.html")).content().contains("src=\"../../docs/images/status-page.png\"");
    }

    @Test
    void theSiteHasItsOwnCopyOfTheHighlighter(@TempDir Path site) throws IOException {
        new DocSite(Path.of("../..").toAbsolutePath(), site).write();

        assertThat(site.resolve("highlight.js")).content().contains("Highlight.js v", "`properties` grammar");
        assertThat(site.resolve("docs/embedding.html"))
                .content()
                .contains("src=\"../highlight.js\"", "<code class=\"language-java\">");
    }
}
