package io.muster.cli.command.plan;

import com.google.gson.JsonParseException;
import com.google.gson.JsonParser;
import com.google.protobuf.util.JsonFormat;
import io.muster.error.ErrorCode;
import io.muster.error.MusterException;
import io.muster.rpc.v1.ForecastReply;
import io.muster.text.OneLine;
import io.muster.text.SavedText;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;

/** A plan that was saved as JSON. Stateless. */
final class PlanFile {
    /** A forecast of the largest cluster takes less. */
    private static final int BYTES_MAX = 16 << 20;

    private static final int CAUSE_CHARS_MAX = 200;

    private static final String STDIN = "-";
    private static final Pattern POSITION = Pattern.compile(" at line \\d+ column \\d+");

    private PlanFile() {}

    /**
     * Reads a plan.
     *
     * @param name a file, or "-" for the standard input
     * @throws MusterException INVALID_ARGUMENT if it cannot be read or holds something else
     */
    static ForecastReply read(String name) {
        byte[] bytes = bytes(name);
        String source = name.equals(STDIN) ? "The standard input" : name;
        if (bytes.length == 0) {
            throw refused(source + " is empty");
        }
        if (bytes.length > BYTES_MAX) {
            throw refused(source + " contains no plan (it is larger than " + (BYTES_MAX >> 20) + " MB)");
        }
        ForecastReply.Builder plan = ForecastReply.newBuilder();
        try {
            // Protobuf's parser alone would ignore a second plan after the first.
            JsonFormat.parser()
                    .merge(
                            JsonParser.parseString(SavedText.decodeStrictly(bytes))
                                    .toString(),
                            plan);
        } catch (IOException e) {
            throw noPlan(source, e);
        } catch (JsonParseException e) {
            // The rest of Gson's message is advice for programmers.
            throw refused(source + " contains no plan (invalid JSON"
                    + POSITION.matcher(String.valueOf(e.getMessage()))
                            .results()
                            .map(MatchResult::group)
                            .findFirst()
                            .orElse("")
                    + ")");
        }
        return plan.build();
    }

    private static byte[] bytes(String name) {
        try (InputStream in = name.equals(STDIN) ? System.in : Files.newInputStream(Path.of(name))) {
            return in.readNBytes(BYTES_MAX + 1);
        } catch (NoSuchFileException e) {
            throw refused("There is no file " + name);
        } catch (IOException | IllegalArgumentException e) {
            throw refused("Cannot read " + name + " (" + e.getMessage() + ")");
        }
    }

    private static MusterException noPlan(String source, Throwable cause) {
        String why = String.valueOf(cause.getMessage()).lines().findFirst().orElse("");
        return refused(source + " contains no plan (" + OneLine.of(why, CAUSE_CHARS_MAX) + ")");
    }

    private static MusterException refused(String what) {
        return new MusterException(
                ErrorCode.INVALID_ARGUMENT,
                what + "; run a broker change or 'resources alter' with '--dry-run -o json', and pass its output.");
    }
}
