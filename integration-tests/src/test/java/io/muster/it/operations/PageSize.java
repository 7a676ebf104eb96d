package io.muster.it.operations;

import io.muster.it.Browser;

/**
 * The size of the status page.
 *
 * @param fileBytes its files before compression, without the embedded status
 * @param statusBytes one status update, with gzip
 */
record PageSize(int fileBytes, int statusBytes) {
    /** Measures the open page when its charts have loaded. */
    static PageSize of(Browser browser) {
        browser.sees("#charts", "Brokers up");
        String files = browser.evaluate(
                "performance.getEntries().reduce((sum, entry) => sum + (entry.decodedBodySize ?? 0), 0)"
                        + " - document.getElementById('initial').textContent.length");
        String status = browser.evaluate("new Promise(done => new EventSource('status/events').onmessage = done)"
                + ".then(event => (event.target.close(), new Blob([event.data]).stream()))"
                + ".then(json => new Response(json.pipeThrough(new CompressionStream('gzip'))).blob())"
                + ".then(sent => sent.size)");
        return new PageSize(Integer.parseInt(files), Integer.parseInt(status));
    }
}
