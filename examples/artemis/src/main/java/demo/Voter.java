package demo;

import io.muster.Muster;

/** The third voter, like {@code muster node}. The arguments are config keys, as {@code key=value}. */
public final class Voter {
    private Voter() {}

    public static void main(String[] args) throws InterruptedException {
        Muster.Builder builder = Muster.builder();
        for (String setting : args) {
            String[] keyAndValue = setting.split("=", 2);
            builder.set(keyAndValue[0], keyAndValue[1]);
        }
        builder.join().awaitExit();
    }
}
