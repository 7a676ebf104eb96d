package io.muster.spring;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.muster.Muster;
import java.io.IOException;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.Semaphore;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import javax.tools.ToolProvider;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.integration.config.EnableIntegration;
import org.springframework.integration.core.MessageSource;
import org.springframework.integration.support.SmartLifecycleRoleController;

/** Runs "Spring Integration's leader roles" with the code from docs/recipes.md. */
@Tag("gate")
@Timeout(120)
class LeaderRoleRecipeTest {
    private static final List<String> PACKAGES = List.of(
            "io.muster.agent",
            "io.muster.client",
            "io.muster.spring",
            "java.time",
            "org.springframework.context.annotation",
            "org.springframework.integration.core",
            "org.springframework.integration.dsl",
            "org.springframework.integration.leader.event");

    @EnableIntegration
    static class Integration {}

    @Test
    void theEndpointPollsOnlyWhileItsNodeLeads(@TempDir Path dir) throws Exception {
        Semaphore polls = new Semaphore(0);
        MessageSource<?> source = () -> {
            polls.release();
            return null;
        };
        try (URLClassLoader recipe = compile(dir)) {
            new ApplicationContextRunner()
                    .withClassLoader(recipe)
                    .withConfiguration(AutoConfigurations.of(MusterAutoConfiguration.class))
                    .withPropertyValues("muster.dev=true")
                    .withUserConfiguration(Integration.class, recipe.loadClass("Polling"))
                    .withBean("mailbox", MessageSource.class, () -> source)
                    .run(application -> {
                        SmartLifecycleRoleController roles = application.getBean(SmartLifecycleRoleController.class);
                        Muster member = application.getBean(Muster.class);
                        polls.acquire();

                        member.cutOff(true);
                        await().atMost(Duration.ofSeconds(30)).until(() -> roles.noEndpointsRunning("poller"));
                        polls.drainPermits();

                        member.cutOff(false);
                        polls.acquire();
                        await().until(() -> roles.allEndpointsRunning("poller"));
                    });
        }
    }

    private static URLClassLoader compile(Path dir) throws IOException {
        Matcher code = Pattern.compile("(?s)```java leader-role\n(.*?)```")
                .matcher(Files.readString(Path.of("../../docs/recipes.md")));
        assertThat(code.find()).as("docs/recipes.md has the block").isTrue();
        String imports = PACKAGES.stream().map(name -> "import " + name + ".*;").collect(Collectors.joining());
        Path source = Files.writeString(
                dir.resolve("Polling.java"),
                imports + "import org.springframework.context.ApplicationEventPublisher;" + code.group(1));
        String classPath = System.getProperty("java.class.path");
        assertThat(ToolProvider.getSystemJavaCompiler()
                        .run(null, null, null, "-proc:none", "-parameters", "-cp", classPath, source.toString()))
                .isZero();
        return new URLClassLoader(new URL[] {dir.toUri().toURL()}, LeaderRoleRecipeTest.class.getClassLoader());
    }
}
