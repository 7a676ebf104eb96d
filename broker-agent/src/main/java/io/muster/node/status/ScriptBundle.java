package io.muster.node.status;

import java.util.HashSet;
import java.util.Set;
import java.util.StringJoiner;
import java.util.function.UnaryOperator;
import java.util.regex.Pattern;

/**
 * Joins the page's modules into one script, because each request delays the first view and the build must not need Node.js. Supports only
 * named imports without renaming or cycles, exported constants and functions, and lit-html's export list. Not thread-safe.
 */
final class ScriptBundle {
    private static final Pattern IMPORT = Pattern.compile("\nimport (?:(\\{[^}]*}) from )?'\\./([\\w.-]+)';");
    private static final Pattern EXPORT = Pattern.compile("\nexport ((?:const|function|async function) (\\w+))");
    private static final Pattern EXPORT_LIST = Pattern.compile("export\\{([^}]*)};\\s*//# sourceMappingURL.*");

    private final UnaryOperator<String> sources;
    private final Set<String> added = new HashSet<>();
    private final StringBuilder script = new StringBuilder("'use strict';\nconst $modules = {};\n");

    private ScriptBundle(UnaryOperator<String> sources) {
        this.sources = sources;
    }

    /** @param sources returns the text of a module by its file name */
    static String of(String entry, UnaryOperator<String> sources) {
        ScriptBundle bundle = new ScriptBundle(sources);
        bundle.add(entry);
        return bundle.script.toString();
    }

    /** Appends the module in a block of its own, after the modules that it imports. */
    private void add(String name) {
        if (!added.add(name)) {
            return;
        }
        StringJoiner exports = new StringJoiner(", ");
        String body = IMPORT.matcher("\n" + sources.apply(name)).replaceAll(found -> {
            add(found.group(2));
            return found.group(1) == null ? "" : "\nconst $1 = \\$modules['$2'];";
        });
        body = EXPORT.matcher(body).replaceAll(found -> {
            exports.add(found.group(2));
            return "\n$1";
        });
        body = EXPORT_LIST.matcher(body).replaceAll(found -> {
            exports.add(found.group(1).replaceAll("([\\w$]+) as ([\\w$]+)", "$2: $1"));
            return "";
        });
        script.append("{" + body + "\n$modules['" + name + "'] = {" + exports + "};\n}\n");
    }
}
