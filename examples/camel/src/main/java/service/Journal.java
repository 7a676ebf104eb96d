package service;

import java.io.File;
import java.io.FileOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.springframework.beans.factory.annotation.Value;
import org.springframework.stereotype.Component;

/** The service's work is lines in a file that all nodes share: {@code System.nanoTime()}, the node, and some words. */
@Component
class Journal {
    private final FileOutputStream file;
    private final int node;

    Journal(@Value("${service.dir}") String dir, @Value("${muster.node.id}") int node) throws IOException {
        Files.createDirectories(Path.of(dir));
        this.file = new FileOutputStream(new File(dir, "journal"), true);
        this.node = node;
    }

    /** Like a blocking call of a driver, it ignores interrupts. */
    void work(String key, Duration length) {
        note("begin " + key);
        new CompletableFuture<Boolean>()
                .completeOnTimeout(true, length.toMillis(), TimeUnit.MILLISECONDS)
                .join();
        note("end " + key);
    }

    void note(String words) {
        try {
            file.write((System.nanoTime() + " " + node + " " + words + "\n").getBytes(StandardCharsets.UTF_8));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
