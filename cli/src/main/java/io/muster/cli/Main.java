package io.muster.cli;

import io.muster.cli.command.Listing;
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
import java.security.Security;
import java.util.Arrays;
import java.util.List;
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
        String[] line = helpLast(args);
        MusterCommand root = new MusterCommand();
        ErrorReporter reporter = new ErrorReporter(root, List.of(line));
        return root.commandLine(line)
                .registerConverter(Integer.class, new WholeNumber<>(Integer::valueOf))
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
                .execute(line);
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
        CommandLine command = path.get(path.size() - 1);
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
