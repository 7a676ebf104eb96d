package io.muster.it;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.openqa.selenium.By;
import org.openqa.selenium.Keys;
import org.openqa.selenium.OutputType;
import org.openqa.selenium.WebDriverException;
import org.openqa.selenium.chrome.ChromeDriver;
import org.openqa.selenium.chrome.ChromeDriverService;
import org.openqa.selenium.chrome.ChromeOptions;
import org.openqa.selenium.interactions.Actions;
import org.openqa.selenium.logging.LogEntry;
import org.openqa.selenium.logging.LogType;

/** Headless Chromium. The test is skipped where there is none. Not thread-safe. */
public final class Browser implements AutoCloseable {
    private static final Duration PATIENCE = Duration.ofSeconds(90);
    private static final String AXE = "/META-INF/resources/webjars/axe-core/4.6.3/axe.min.js";

    private final ChromeDriver driver;

    /** @param addresses what it may reach beside loopback */
    public Browser(String... addresses) {
        ChromeOptions options = new ChromeOptions()
                .setBinary(Script.require("chromium").toFile())
                .addArguments(
                        "--headless",
                        "--disable-gpu",
                        "--disable-quic",
                        "--disable-dev-shm-usage",
                        "--disable-background-networking",
                        "--disable-component-update",
                        "--disable-sync",
                        "--no-proxy-server",
                        "--host-resolver-rules=MAP * ~NOTFOUND, EXCLUDE 127.0.0.1"
                                + Stream.of(addresses)
                                        .map(address -> ", EXCLUDE " + address)
                                        .collect(Collectors.joining()));
        options.setScriptTimeout(PATIENCE);
        if (System.getProperty("user.name").equals("root")) {
            options.addArguments("--no-sandbox");
        }
        driver = new ChromeDriver(
                new ChromeDriverService.Builder()
                        .usingDriverExecutable(Script.require("chromedriver").toFile())
                        .build(),
                options);
        screen(1440, 1250, "light");
    }

    public void screen(int width, int height, String scheme) {
        driver.executeCdpCommand(
                "Emulation.setDeviceMetricsOverride",
                Map.of("width", width, "height", height, "deviceScaleFactor", 1, "mobile", false));
        driver.executeCdpCommand(
                "Emulation.setEmulatedMedia",
                Map.of("features", List.of(Map.of("name", "prefers-color-scheme", "value", scheme))));
    }

    public void open(String address) {
        driver.get(address);
    }

    public String evaluate(String expression) {
        return String.valueOf(driver.executeScript("return " + expression));
    }

    /** Waits until the element shows all these texts. */
    public void sees(String selector, String... texts) {
        await().atMost(PATIENCE)
                .pollInterval(Duration.ofMillis(300))
                .untilAsserted(() -> assertThat(evaluate("document.querySelector('" + selector + "')?.innerText")
                                .replaceAll("\\s+", " "))
                        .as(selector)
                        .contains(texts));
    }

    /** Presses Enter on the first button or link with this text, so all that the tests do can be done by keyboard. */
    public void press(String text) {
        await().atMost(PATIENCE)
                .ignoreExceptionsInstanceOf(WebDriverException.class)
                .untilAsserted(() -> driver.findElement(
                                By.xpath("//*[self::a or self::button][normalize-space()='" + text + "']"))
                        .sendKeys("\n"));
    }

    /** Presses Enter on the element that has the focus. */
    public void pressEnter() {
        new Actions(driver).sendKeys(Keys.ENTER).perform();
    }

    public void select(String selector, String option) {
        driver.findElement(By.cssSelector(selector))
                .findElement(By.xpath("option[.='" + option + "']"))
                .click();
    }

    /** Runs the steps while the window is minimized. */
    public void whileHidden(Runnable steps) {
        driver.manage().window().minimize();
        try {
            await().atMost(PATIENCE).until(() -> evaluate("document.hidden").equals("true"));
            steps.run();
            assertThat(evaluate("document.hidden")).isEqualTo("true");
        } finally {
            driver.manage().window().maximize();
        }
    }

    public void type(String selector, String text) {
        driver.findElement(By.cssSelector(selector)).clear();
        driver.findElement(By.cssSelector(selector)).sendKeys(text);
    }

    /** Saves a screenshot, and checks the view: no script has failed, nothing is wider than the screen, and WCAG 2 AA holds as far as axe can tell. */
    public void inspect(String name) throws IOException {
        Files.write(
                Files.createDirectories(Path.of("target/screenshots")).resolve(name + ".png"),
                driver.getScreenshotAs(OutputType.BYTES));
        assertThat(driver.manage().logs().get(LogType.BROWSER))
                .extracting(LogEntry::getMessage)
                .noneMatch(line -> line.matches("(?s).*(Uncaught|Content Security|NAME_NOT_RESOLVED).*"));
        assertThat(evaluate("document.documentElement.scrollWidth <= innerWidth"))
                .as("%s fits the screen", name)
                .isEqualTo("true");
        if (evaluate("typeof axe").equals("undefined")) {
            try (InputStream axe = Objects.requireNonNull(Browser.class.getResourceAsStream(AXE))) {
                driver.executeScript(new String(axe.readAllBytes(), StandardCharsets.UTF_8));
            }
        }
        // a live page may change while it is checked
        await().atMost(PATIENCE)
                .untilAsserted(() -> assertThat(evaluate("axe.run({runOnly: ['wcag2a', 'wcag2aa'], preload: false})"
                                + ".then(result => result.violations.map(v => v.id + ': ' + v.nodes[0].html).join())"))
                        .as(name)
                        .isEmpty());
    }

    /** Inspects the status page on a phone and on a desktop; no card may clip its content. */
    public void inspectLayouts(String name) throws IOException {
        for (boolean isPhone : List.of(true, false)) {
            screen(isPhone ? 390 : 1440, isPhone ? 3000 : 1500, "light");
            inspect(isPhone ? name + "-phone" : name);
            assertThat(evaluate("[...document.querySelectorAll('.card, .body, #verdict, #verdict div')]"
                            + ".filter(e => e.scrollHeight > e.clientHeight + 1 || e.scrollWidth > e.clientWidth + 1)"
                            + ".map(e => e.closest('section').id).join()"))
                    .as("clipped in %s", name)
                    .isEmpty();
        }
    }

    @Override
    public void close() {
        driver.quit();
    }
}
