package io.muster.spring;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.muster.Muster;
import io.muster.client.Answers;
import io.muster.rpc.v1.ListResourcesRequest;
import io.muster.rpc.v1.ResourceInfo;
import java.io.IOException;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import javax.tools.ToolProvider;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.boot.WebApplicationType;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.boot.context.annotation.ImportCandidates;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.core.io.DefaultResourceLoader;

/** The job runner's Spring application runs as printed, with the README's scheduled method as a second bean. */
@Tag("gate")
@Timeout(120)
@ExtendWith(OutputCaptureExtension.class)
class DocumentedSchedulesTest {
    private static final String BEAN = """
            @org.springframework.stereotype.Component
            class Mailer {
                static final class Invoices { void sendDue() {} }
                final Invoices invoices = new Invoices();
                %s
            }
            """;

    @Test
    void eachMethodIsAResourceAndTheDueOneRuns(@TempDir Path dir, CapturedOutput output) throws Exception {
        Path source = Files.writeString(
                dir.resolve("BillingApplication.java"),
                "package billing;\n" + block("docs/guides/job-runner.md", "```java job-runner-spring\n")
                        + BEAN.formatted(block("README.md", "```java scheduled-method\n")));
        String[] javac = {"-proc:none", "-cp", System.getProperty("java.class.path"), "-d", "" + dir, "" + source};
        assertThat(ToolProvider.getSystemJavaCompiler().run(null, null, null, javac))
                .isZero();

        try (URLClassLoader classes = new URLClassLoader(
                        new URL[] {dir.toUri().toURL()}, getClass().getClassLoader());
                ConfigurableApplicationContext application = new SpringApplicationBuilder(
                                new DefaultResourceLoader(classes), classes.loadClass("billing.BillingApplication"))
                        .web(WebApplicationType.NONE)
                        .properties("spring.autoconfigure.exclude=" + foreignConfigurations())
                        .run("--muster.dev=true")) {
            Muster muster = application.getBean(Muster.class);
            await().atMost(Duration.ofSeconds(30)).untilAsserted(() -> {
                assertThat(Answers.await(muster.admin().listResources(ListResourcesRequest.getDefaultInstance()))
                                .getResourcesList())
                        .map(ResourceInfo::getName)
                        .containsExactlyInAnyOrder("billingApplication.bill", "mailer.sendInvoices");
                assertThat(output).contains("billing at ");
            });
        }
    }

    /** This module's class path has parts of two versions of Spring Boot, which no application has together. */
    private static String foreignConfigurations() {
        return ImportCandidates.load(AutoConfiguration.class, null).getCandidates().stream()
                .filter(name -> name.matches("org.springframework.boot.(health|autoconfigure.integration).*"))
                .collect(Collectors.joining(","));
    }

    private static String block(String page, String fence) throws IOException {
        Matcher block = Pattern.compile("(?s)" + fence + "(.*?)```").matcher(Files.readString(Path.of("../..", page)));
        assertThat(block.find()).as("%s has the block %s", page, fence).isTrue();
        return block.group(1);
    }
}
