package io.muster.it.kubernetes;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.gson.Gson;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Stands in for a container image. Its base is the host's {@code /usr} and JDK. A class archive halves the time of each start.
 *
 * @param content the host's directory with the program
 * @param location where the image has it, and the working directory
 */
record Image(Path content, Path location, List<String> entrypoint, Map<String, String> environment) {
    static final Path JAVA_HOME = Path.of(System.getProperty("java.home"));
    static final Path DISTRIBUTION =
            Path.of(System.getProperty("muster.dist")).toAbsolutePath().normalize();

    /** {@code .ci/full} builds it from the example. */
    private static final Path SHOP_JAR = Path.of("../testing/consumers/target/service/spring-boot/target/shop.jar")
            .toAbsolutePath();

    private static final Path SHOP = Path.of("target", "shop-image").toAbsolutePath();
    private static final String SMALL_JVM = "-XX:+UseSerialGC -XX:TieredStopAtLevel=1";

    /** Makes the class archive of the distribution, as its Dockerfile does. */
    static void buildMuster() {
        Shell.run(
                "PATH=$2/bin:$PATH JDK_JAVA_OPTIONS=$3 MUSTER_CDS=now \"$1/bin/muster\" --version",
                DISTRIBUTION,
                JAVA_HOME,
                SMALL_JVM);
    }

    /** Prepares the contents of the example's images, unless they are up to date. The class archive is made as in its Dockerfile. */
    static void buildShop() {
        assertThat(SHOP_JAR)
                .as("run '.ci/full kubernetes' to build the example")
                .exists();
        Shell.run("""
                jar=$1 image=$2
                export PATH=$3/bin:$PATH JDK_JAVA_OPTIONS=$4
                [[ $jar -nt $image/classes.jsa ]] || exit 0
                rm -rf "$image"
                mkdir -p "$image"
                cd "$image"
                bash "$5/class-archive.sh" "$jar"
                """, SHOP_JAR, SHOP, JAVA_HOME, SMALL_JVM, Manual.EXAMPLE.toAbsolutePath());
    }

    static Image named(String name) {
        Map<String, String> environment = new HashMap<>();
        environment.put("PATH", DISTRIBUTION + "/bin:" + JAVA_HOME + "/bin:/usr/bin:/bin");
        if (name.equals("muster")) {
            environment.put("MUSTER_OPTS", "-XX:TieredStopAtLevel=1");
            // The launcher's class archive is valid only at the path where it was made.
            return new Image(DISTRIBUTION, DISTRIBUTION, entrypoint(DISTRIBUTION), environment);
        }
        assertThat(name).isIn("shop:1", "shop:2", "shop:broken");
        environment.put("JDK_JAVA_OPTIONS", SMALL_JVM + " -Xshare:on");
        if (name.equals("shop:broken")) {
            environment.put("SPRING_DATASOURCE_HIKARI_SCHEMA", "renamed"); // it starts, but each lead throws
        }
        return new Image(SHOP, Path.of("/app"), entrypoint(Manual.EXAMPLE), environment);
    }

    private static List<String> entrypoint(Path buildContext) {
        return TextFiles.read(buildContext.resolve("Dockerfile"))
                .lines()
                .filter(line -> line.startsWith("ENTRYPOINT "))
                .map(line -> List.of(new Gson().fromJson(line.substring(line.indexOf('[')), String[].class)))
                .findFirst()
                .orElseThrow();
    }
}
