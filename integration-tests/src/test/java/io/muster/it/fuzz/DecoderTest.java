package io.muster.it.fuzz;

import java.io.IOException;
import java.util.Arrays;
import java.util.Base64;
import java.util.HexFormat;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

/** The same changes in every run; {@code integration-tests/fuzz.sh} looks for others, guided by coverage. */
class DecoderTest {
    private static final int CHANGED = Integer.getInteger("muster.fuzz.changes", 4000);

    @ParameterizedTest
    @EnumSource
    @Tag("simulator-5")
    void whatIsDamagedIsReadOrRefused(Decoder decoder) throws IOException {
        List<byte[]> examples = decoder.examples();
        Random random = new Random(decoder.ordinal());
        for (int i = 0; i < CHANGED; i++) {
            byte[] bytes = changed(examples.get(i % examples.size()), random);
            try {
                decoder.tryToRead(bytes);
            } catch (RuntimeException | Error e) {
                throw new AssertionError("change " + i + ": " + HexFormat.of().formatHex(bytes), e);
            }
        }
    }

    /** Changes of an example that is refused anyway would reach nothing behind the first check. */
    @ParameterizedTest
    @EnumSource
    @Tag("gate")
    void theFirstExampleIsRead(Decoder decoder) throws IOException {
        decoder.read(decoder.examples().get(0));
    }

    /** What Jazzer found, by decoder; each was neither read nor refused once. */
    @ParameterizedTest
    @CsvSource({
        // a kind of state that only a later version knows
        "REQUEST, AAoGb3RoZXJzEAYYAkEBBgoBYRIBICAgEgFi",
    })
    @Tag("gate")
    void whatWasFoundIsReadOrRefused(Decoder decoder, String base64) throws IOException {
        decoder.tryToRead(Base64.getDecoder().decode(base64));
    }

    /** A few bytes set, dropped or repeated. */
    private static byte[] changed(byte[] example, Random random) {
        byte[] bytes = example.clone();
        for (int changes = random.nextInt(4); changes >= 0 && bytes.length > 1; changes--) {
            int at = random.nextInt(bytes.length);
            switch (random.nextInt(4)) {
                case 0 -> bytes[at] = (byte) random.nextInt(256);
                case 1 -> bytes[at] ^= (byte) (1 << random.nextInt(8));
                case 2 -> bytes = Arrays.copyOf(bytes, at);
                default -> {
                    byte[] longer = Arrays.copyOf(bytes, bytes.length + at);
                    System.arraycopy(bytes, 0, longer, bytes.length, at);
                    bytes = longer;
                }
            }
        }
        return bytes;
    }
}
