package cdc;

import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.util.Map;
import java.util.function.Consumer;
import org.apache.kafka.connect.json.JsonConverter;
import org.apache.kafka.connect.source.SourceRecord;

/** The sink: it prints each change as a line of JSON. A sink returns when it has stored the change, or throws. */
final class JsonLines implements Consumer<SourceRecord> {
    private final JsonConverter json = new JsonConverter();
    private final PrintStream out;

    JsonLines(PrintStream out) {
        this.out = out;
        json.configure(Map.of("schemas.enable", false), false);
    }

    @Override
    public synchronized void accept(SourceRecord change) {
        byte[] line = json.fromConnectData(change.topic(), change.valueSchema(), change.value());
        out.writeBytes((new String(line, StandardCharsets.UTF_8) + "\n").getBytes(StandardCharsets.UTF_8));
        if (out.checkError()) {
            throw new IllegalStateException("the output cannot be written");
        }
    }
}
