package io.muster.cli.command.status;

import io.muster.cli.command.Signals;
import io.muster.cli.output.ExitCodes;
import io.muster.cli.output.Screen;
import io.muster.task.Threads;
import java.io.IOException;
import java.io.Reader;
import java.lang.ProcessBuilder.Redirect;
import java.nio.charset.StandardCharsets;
import java.util.stream.Stream;

/** Exits the process when q is pressed, even during a blocked call. A shutdown hook restores the terminal. */
final class QuitKey {
    private QuitKey() {}

    /** Without {@code stty}, the terminal stays in line mode and q needs Enter. */
    static void install(Screen screen) {
        String saved = stty("-g");
        if (!saved.isEmpty()) {
            Runtime.getRuntime().addShutdownHook(new Thread(() -> {
                stty(saved);
                screen.restoreWrapping();
            }));
            Runnable readSingleKeys = () -> stty("-icanon", "-echo", "min", "1", "time", "0");
            Signals.on("CONT", readSingleKeys); // the shell resets the terminal after Ctrl-Z
            readSingleKeys.run();
        }
        Reader keyboard = screen.keyboard().orElseThrow();
        Threads.daemons("muster-keyboard").newThread(() -> exitOnQ(keyboard)).start();
    }

    private static void exitOnQ(Reader keyboard) {
        try {
            for (int key = keyboard.read(); key >= 0; key = keyboard.read()) {
                if (key == 'q' || key == 'Q') {
                    System.exit(ExitCodes.OK);
                }
            }
        } catch (IOException e) {
            // The terminal was closed; the next write to it stops the command.
        }
    }

    /** Returns the output of {@code stty}; empty if it fails. */
    private static String stty(String... arguments) {
        try {
            Process process = new ProcessBuilder(Stream.concat(Stream.of("stty"), Stream.of(arguments))
                            .toList())
                    .redirectInput(Redirect.INHERIT)
                    .redirectError(Redirect.DISCARD)
                    .start();
            return new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8).strip();
        } catch (IOException e) {
            return "";
        }
    }
}
