package io.muster.cli;

import io.muster.cli.command.Listing;
import io.muster.cli.command.node.NodeRunner;
import io.muster.cli.input.NodeIds;
import io.muster.cli.input.WholeNumber;
import io.muster.cli.output.OutputFormat;
import io.muster.cli.output.Screen;
import java.io.FileDescriptor;
import java.io.FileOutputStream;
import java.io.InputStreamReader;
import java.io.OutputStreamWriter;
import java.io.PrintWriter;
import java.nio.charset.StandardCharsets;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.security.Security;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import picocli.CommandLine;
import picocli.CommandLine.Help;
import picocli.CommandLine.ParameterException;

/** Entry point of the {@code muster} command. */
public final class Main {
    private Main() {}

    public static void main(String[] args) {
        shortenDnsCache("networkaddress.cache.ttl", "sun.net.inetaddr.ttl");
        shortenDnsCache("networkaddress.cache.negative.ttl", "sun.net.inetaddr.negative.ttl");
        Screen out = Screen.of(writer(FileDescriptor.out), System.getProperty(Screen.ROWS) != null, System.getenv());
        if (Boolean.getBoolean(Screen.KEYBOARD)) {
            out = out.withKeyboard(new InputStreamReader(System.in, StandardCharsets.UTF_8));
        }
        PrintWriter err = writer(FileDescriptor.err);
        int code = run(out, err, args);
        out.flush();
        err.flush();
        System.exit(code);
    }

    private static PrintWriter writer(FileDescriptor descriptor) {
        return new PrintWriter(new OutputStreamWriter(new FileOutputStream(descriptor), StandardCharsets.UTF_8), false);
    }

    /** Runs one command line and returns its exit code. */
    static int run(PrintWriter out, PrintWriter err, String... args) {
        Optional<Path> nodeConfig = plainNodeConfig(args);
        return nodeConfig.isPresent() ? runNode(nodeConfig.get(), err) : parseAndRun(out, err, args);
    }

    /** The file of {@code node -c FILE}, as services start a node. Building picocli's model would take longer than reading it. */
    static Optional<Path> plainNodeConfig(String... args) {
        boolean isPlain = args.length == 3
                && args[0].equals("node")
                && (args[1].equals("-c") || args[1].equals("--config"))
                && !args[2].startsWith("-") // may be an option
                && !args[2].startsWith("@"); // may be a file of arguments
        try {
            return isPlain ? Optional.of(Path.of(args[2])) : Optional.empty();
        } catch (InvalidPathException e) {
            return Optional.empty(); // the parser reports it
        }
    }

    private static int runNode(Path config, PrintWriter err) {
        try {
            return new NodeRunner(err).run(config);
        } catch (InterruptedException | RuntimeException e) {
            return new ErrorReporter(new MusterCommand(), List.of()).report(e, err);
        }
    }

    private static int parseAndRun(PrintWriter out, PrintWriter err, String... args) {
        String[] line = helpLast(args);
        MusterCommand root = new MusterCommand();
        ErrorReporter reporter = new ErrorReporter(root, List.of(line));
        CommandLine commands = root.commandLine(line);
        return commands.registerConverter(Integer.class, new WholeNumber<>(Integer::valueOf))
                .registerConverter(int.class, new WholeNumber<>(Integer::valueOf))
                .registerConverter(Long.class, new WholeNumber<>(Long::valueOf))
                .registerConverter(long.class, new WholeNumber<>(Long::valueOf))
                .registerConverter(NodeIds.class, NodeIds::parse)
                .setOut(out)
                .setErr(err)
                .setColorScheme(Help.defaultColorScheme(Screen.of(out).hasColour() ? Help.Ansi.ON : Help.Ansi.OFF))
                .setCaseInsensitiveEnumValuesAllowed(true)
                .setAbbreviatedOptionsAllowed(false)
                .setExecutionStrategy(Main::execute)
                .setExecutionExceptionHandler(reporter)
                .setParameterExceptionHandler(reporter)
                .execute(CheckpointValue.escaped(commands.getCommandSpec(), line));
    }

    /** Rewrites "help brokers list" as "brokers list --help". */
    private static String[] helpLast(String[] args) {
        if (args.length == 0 || !args[0].equals("help")) {
            return args;
        }
        String[] turned = Arrays.copyOfRange(args, 1, args.length + 1);
        turned[turned.length - 1] = "--help";
        return turned;
    }

    private static int execute(CommandLine.ParseResult parsed) {
        List<CommandLine> path = parsed.asCommandLineList();
        CommandLine command = path.getLast();
        Object format = command.getParseResult().matchedOptionValue("--output", null);
        if ((format == OutputFormat.name || format == OutputFormat.wide)
                && !(command.getCommand() instanceof Listing)) {
            throw new ParameterException(command, "-o " + format + " is for lists: use table or json");
        }
        return new CommandLine.RunLast().execute(parsed);
    }

    /** This JVM is Muster's own, so it also covers the names that {@link io.muster.net.HostLookup} cannot. */
    private static void shortenDnsCache(String securityProperty, String systemProperty) {
        Security.setProperty(securityProperty, System.getProperty(systemProperty, "1"));
    }
}
