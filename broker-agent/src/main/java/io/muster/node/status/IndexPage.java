package io.muster.node.status;

import io.muster.node.http.HttpReply;
import io.muster.shaded.io.netty.buffer.Unpooled;
import java.nio.charset.StandardCharsets;

/** The page with the current status inline, so that the first view does not wait for the stream. Stateless. */
final class IndexPage {
    static final String NO_STATUS = "{}";

    private static final String HTML = new String(PageFiles.read("index.html").orElseThrow(), StandardCharsets.UTF_8);

    private IndexPage() {}

    /** @param status JSON; users' text in it cannot close the script element */
    static HttpReply of(String status) {
        String html = HTML.replace(NO_STATUS + "</script>", status.replace("<", "\\u003c") + "</script>");
        return new HttpReply(200, "text/html; charset=utf-8", Unpooled.copiedBuffer(html, StandardCharsets.UTF_8));
    }
}
