package io.muster.node.http;

import java.io.IOException;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.util.concurrent.atomic.AtomicInteger;

/** A page of metrics that never changes, and counts how often it was written. */
public final class FixedPage implements MetricsPage {
    final AtomicInteger written = new AtomicInteger();
    private final byte[] text;

    public FixedPage(String text) {
        this.text = text.getBytes(StandardCharsets.UTF_8);
    }

    @Override
    public String contentType(String accept) {
        return "text/plain";
    }

    @Override
    public void write(OutputStream out, String contentType) throws IOException {
        written.incrementAndGet();
        out.write(text);
    }
}
