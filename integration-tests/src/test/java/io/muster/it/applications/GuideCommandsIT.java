package io.muster.it.applications;

import static org.assertj.core.api.Assertions.assertThat;

import io.muster.config.ports.PortBlock;
import io.muster.it.EmbeddedJar;
import io.muster.it.Script;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Random;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs the commands of each guide as they are printed, on other ports. No command reaches the hosts of a guide's production settings. */
@Tag("applications-6")
class GuideCommandsIT {
    /** The guides use 700N for a listener, 701N for Raft and 800N for the application, where N is a digit or {@code $n}. */
    private static final Pattern PORT = Pattern.compile("\\b(700|701|800)([1-3]|\\$n)");

    private static final String NO_OPTIMIZER = "export JDK_JAVA_OPTIONS=-XX:TieredStopAtLevel=1\n";

    /** A reader takes longer between two blocks than node 3 takes to get its share. */
    private static final String SETTLE = """
            until muster partitions list --bootstrap 127.0.0.1:7001 | grep -qE '^[a-z]+ +[0-9]+ +3 '; do test $SECONDS -lt 120; done
            muster health --wait --bootstrap 127.0.0.1:7001
            """;

    private record Indexed(long stream, long event, long epoch) {
        static List<Indexed> in(String log) {
            return Pattern.compile("(?m)^indexed stream (\\d), event (\\d+) with epoch (\\d+)$")
                    .matcher(log)
                    .results()
                    .map(line -> new Indexed(
                            Long.parseLong(line.group(1)),
                            Long.parseLong(line.group(2)),
                            Long.parseLong(line.group(3))))
                    .toList();
        }
    }

    @TempDir
    Path dir;

    @AutoClose
    private final PortBlock ports = PortBlock.claim(new Random());

    private String page = "";

    /** Maven would need Muster in the local repository, so a function does what its command does. The suite "examples" runs the real one. */
    @Test
    void theJobRunnerSurvivesAKillAndADeployWithTls() throws Exception {
        open("job-runner");
        Files.writeString(
                Files.createDirectories(dir.resolve("src/main/java")).resolve("Billing.java"),
                block("```java job-runner\n"));
        String maven = """
                mvn() {
                  local version=${*: -1}; version=${version#-DoutputDirectory=}
                  mkdir $version; (IFS=:; cp $JARS $version)
                  echo '<configuration><root level="OFF"/></configuration>' >logback.xml
                  javac -cp "$version/*" -d target/classes src/main/java/Billing.java
                  jar -cf target/billing-1.jar -C target/classes . logback.xml
                }
                """;

        String printed = run("trap 'kill -9 $(cat node?.pid)' EXIT; JARS=" + EmbeddedJar.path() + "\n" + maven
                + block("```sh job-runner-build\n")
                + block("```sh job-runner-certificates\n")
                + block("```sh job-runner-laptop\n")
                + "env -u MUSTER_CONFIG muster brokers list --timeout 2s || echo 'refused without a certificate'\n"
                + "echo ---\n"
                + block("```sh job-runner-kill\n")
                + "echo ---; sed -i.old 's/\"billing \"/\"version-2 \"/' src/main/java/Billing.java\n"
                + block("```sh job-runner-deploy\n")
                + "muster health --wait; grep ^version-2 node?.log\n");

        String[] steps = printed.split("(?m)^---$", -1);
        assertThat(steps[0]).contains("3 of 3 brokers up", "refused without a certificate");
        assertThat(steps[1]).contains("billing/0", "billing/1", "billing/2", "billing/3");
        assertThat(steps[2]).contains("node1.log:version-2", "node2.log:version-2", "node3.log:version-2");
        assertCertificatesFit(block("```properties job-runner-settings\n").replace("10.0.0.1", "127.0.0.1"));
    }

    @Test
    void theJobRunnerHasTheDependenciesOfAnExample() throws IOException {
        open("job-runner");
        String example = Files.readString(Path.of("../examples/hello/pom.xml"));
        String version = Script.found("<muster.version>(.*?)<", example).get(0);

        assertThat(Script.found("(?s)<dependency>(.*?)</dependency>", block("```xml job-runner-pom\n")))
                .hasSize(2)
                .allSatisfy(dependency -> assertThat(example.replace("${muster.version}", version))
                        .containsIgnoringWhitespaces(dependency));
    }

    @Test
    void theConsumerContinuesFromItsLastSave() throws Exception {
        open("consumer");
        runOnALaptop("Indexer", "```sh consumer-laptop\n", "```sh consumer-kill\n");

        String killed = Files.readString(dir.resolve("node3.log"));
        String survivors = Files.readString(dir.resolve("node1.log")) + Files.readString(dir.resolve("node2.log"));
        List<Indexed> before = Indexed.in(killed);
        Indexed last = before.get(before.size() - 1);
        assertThat(Indexed.in(survivors).stream()
                        .filter(next -> next.stream() == last.stream() && next.epoch() > last.epoch())
                        .mapToLong(Indexed::event)
                        .min()
                        .orElseThrow())
                .isBetween(1L, last.event() + 1);
        assertDeployFits("```sh consumer-certificates\n", "```sh consumer-deploy\n");
    }

    @Test
    void theSurvivorsTakeTheKeysOfAKilledNode() throws Exception {
        open("keyed-workers");
        runOnALaptop("Syncer", "```sh keyed-workers-laptop\n", "```sh keyed-workers-kill\n");

        String synced = "(?m)^synced (\\S+) ";
        String survivors = Files.readString(dir.resolve("node1.log")) + Files.readString(dir.resolve("node2.log"));
        assertThat(Script.found(synced, Files.readString(dir.resolve("node3.log"))))
                .isNotEmpty()
                .isSubsetOf(Script.found(synced, survivors));
    }

    @Test
    void theRoutedServiceStoresEachOrderAtItsOwner() throws Exception {
        open("routed-service");
        String printed = runOnALaptop("OrderService", "```sh routed-service-laptop\n", "```sh routed-service-kill\n");

        List<String> owners = Script.found("(node\\d).log:stored order-[123] ", printed);
        assertThat(owners).hasSize(3).containsOnly(owners.get(0));
        assertThat(printed).containsPattern("node[12].log:stored order-4 ");
        assertDeployFits("```sh routed-service-certificates\n", "```sh routed-service-deploy\n");
    }

    @Test
    void theReplicatedStoreElectsItsFollowers() throws Exception {
        open("replicated-store");
        String printed = runOnALaptop("LogBroker", "```sh replicated-store-laptop\n", "```sh replicated-store-kill\n");

        List<String> leaders = Script.found("(?m)^log +\\d +(\\S+)", printed);
        assertThat(leaders).as(printed).hasSize(8);
        assertThat(leaders.subList(0, 4)).contains("3");
        assertThat(leaders.subList(4, 8)).isSubsetOf("1", "2");
        assertDeployFits("```sh replicated-store-certificates\n", "```sh replicated-store-deploy\n");
    }

    private String runOnALaptop(String mainClass, String start, String kill) throws Exception {
        String source = String.join("", Script.found("(?s)```java [\\w-]+\n(.*?)```", page));
        Files.writeString(
                dir.resolve(mainClass + ".java"),
                source.replace("new InetSocketAddress(Integer", "new InetSocketAddress(\"127.0.0.1\", Integer"));
        return run("trap 'kill -9 $(jobs -p) || true' EXIT; export CLASSPATH=\"$DIST/conf:$DIST/lib/*\" no_proxy='*'\n"
                + block(start) + SETTLE + block(kill));
    }

    /** {@code AdvisedCommandsTest} checks the options of the command. */
    private void assertDeployFits(String certificates, String deploy) throws Exception {
        Script.run(dir, block(certificates));
        String settings =
                Script.found("(?s)```properties [\\w-]+\n(.*?)```", page).get(0);
        assertCertificatesFit(settings);
        assertThat(dir.resolve(Script.found(" -c (\\S+)", block(deploy)).get(0)))
                .exists();
        assertThat(settings).contains("=1@10.0.0.1:7011,");
        assertThat(block(deploy)).contains("--bootstrap 10.0.0.1:7001 ");
    }

    /** The check reads only files. */
    private void assertCertificatesFit(String settings) throws Exception {
        Files.writeString(
                dir.resolve("production.properties"),
                settings.replaceAll("/etc/\\w+/", "node1/").replaceAll("/var/lib/", "production/"));
        Script.run(dir, "muster config check --strict production.properties");
    }

    private String run(String commands) throws Exception {
        String printed = Script.run(
                dir,
                NO_OPTIMIZER
                        + PORT.matcher(commands).replaceAll(port -> {
                            int base = ports.port(
                                    1 + 10 * List.of("700", "701", "800").indexOf(port.group(1)));
                            return Matcher.quoteReplacement("$((" + base + " + " + port.group(2) + "))");
                        }));
        System.out.println(printed);
        return printed;
    }

    private void open(String guide) throws IOException {
        page = Files.readString(Path.of("../docs/guides", guide + ".md"));
    }

    private String block(String fence) {
        return Script.found("(?s)" + fence + "(.*?)```", page).get(0);
    }
}
