package io.muster.manual;

import io.muster.cli.MusterCommand;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.zip.Deflater;
import java.util.zip.GZIPOutputStream;
import picocli.AutoComplete;
import picocli.CommandLine;
import picocli.CommandLine.Model.CommandSpec;

/** Writes the generated parts of the distribution. */
public final class Manual {
    private Manual() {}

    /** Arguments: the root of the source tree, the directory to write into, the version. */
    public static void main(String[] args) throws IOException {
        Path out = Path.of(args[1]);
        CommandLine muster = new MusterCommand().commandLine();
        write(
                out.resolve("completion/muster.bash"),
                AutoComplete.bash("muster", muster).replaceFirst("#!.*\n", ""));
        write(out.resolve("completion/muster.fish"), Completions.fish(muster.getCommandSpec()));
        write(out.resolve("completion/_muster"), Completions.zsh(muster.getCommandSpec()));
        for (CommandSpec command : all(muster.getCommandSpec())) {
            Path page = Files.createDirectories(out.resolve("man/man1")).resolve(command.qualifiedName("-") + ".1.gz");
            compress(page, ManPage.of(command, args[2]));
        }
        new DocSite(Path.of(args[0]), out.resolve("site")).write();
        // As in the control file: a tilde sorts before the release.
        String debianVersion = args[2].replace("-SNAPSHOT", "~snapshot");
        compress(
                out.resolveSibling("changelog.gz"),
                Files.readString(Path.of(args[0], "packaging/distribution/src/deb/changelog"))
                        .replace("VERSION", debianVersion));
    }

    /** A command and all below it. */
    static List<CommandSpec> all(CommandSpec command) {
        List<CommandSpec> all = new ArrayList<>(List.of(command));
        children(command).forEach(child -> all.addAll(all(child)));
        return all;
    }

    static List<CommandSpec> children(CommandSpec command) {
        return command.subcommands().values().stream()
                .map(CommandLine::getCommandSpec)
                .filter(child -> !child.usageMessage().hidden())
                .toList();
    }

    /** The first sentence of a description. */
    static String summary(String[] description) {
        return String.join(" ", description).split("\\.( |$)", 2)[0];
    }

    static void write(Path file, String text) throws IOException {
        Files.createDirectories(file.getParent());
        Files.writeString(file, text);
    }

    /** As {@code gzip -9n} does, which Debian asks for. */
    private static void compress(Path file, String text) throws IOException {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        try (OutputStream out = new GZIPOutputStream(bytes) {
            {
                def.setLevel(Deflater.BEST_COMPRESSION);
            }
        }) {
            out.write(text.getBytes(StandardCharsets.UTF_8));
        }
        byte[] compressed = bytes.toByteArray();
        compressed[8] = 2; // XFL of RFC 1952, "maximum compression": the JDK leaves it empty
        Files.write(file, compressed);
    }
}
