package io.muster.it.packaging;

import static org.assertj.core.api.Assertions.assertThat;

import io.muster.it.Script;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Deploys a copy of the sources with the command of docs/releasing.md, a throwaway key and a repository in a directory. */
@Tag("packaging-2")
class SignedReleaseIT {
    @Test
    void everyPublishedFileIsSigned(@TempDir Path dir) throws Exception {
        Script.require("gpg");
        String deploy = Script.found("`(mvn .* deploy .*)`", Files.readString(Path.of("../docs/releasing.md")))
                .get(0)
                .replace("ID::URL", "local::file://" + dir.resolve("repository"));

        String printed = Script.run(dir, """
                export GNUPGHOME=$PWD/keys
                trap 'gpgconf --kill gpg-agent' EXIT
                mkdir -m 700 keys tree repository # modules that deploy in parallel would race to create it
                gpg -q --batch --passphrase '' --quick-generate-key test@muster.invalid ed25519 sign 1d
                (cd '%s' && git ls-files -z | tar -c --null -T -) | tar -xC tree
                (cd tree && .ci/set-version 99.0.0 && %s -q -Dmaven.install.skip)

                cd repository/io/muster
                for file in */*/*; do
                  case $file in
                    *.asc | *.md5 | *.sha1) ;;
                    *) gpg -q --verify "$file.asc" "$file" 2>/dev/null && echo "signed ${file##*/}" || echo "MISSING a signature of $file" ;;
                  esac
                done
                for jar in */*/*-99.0.0.jar; do
                  ls "${jar%%.jar}"-{sources,javadoc}.jar >/dev/null || echo "MISSING sources or javadoc of $jar"
                done
                """.formatted(Path.of("..").toRealPath(), deploy));

        assertThat(printed)
                .contains(
                        "signed muster-99.0.0.pom",
                        "signed muster-bom-99.0.0.pom",
                        "signed muster-embedded-99.0.0.jar",
                        "signed muster-embedded-99.0.0-javadoc.jar",
                        "signed muster-spring-boot-starter-99.0.0-sources.jar")
                .doesNotContain("MISSING");
    }
}
