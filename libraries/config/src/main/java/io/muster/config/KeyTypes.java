package io.muster.config;

import io.muster.config.KeyType.Form;
import io.muster.net.HostPort;
import io.muster.net.NodeId;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.EnumSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;
import java.util.function.LongFunction;
import java.util.stream.Collectors;

/** The kinds of value that keys have. */
final class KeyTypes {
    /** Longest text of one value; a longer one is a mistake. */
    static final int TEXT_LENGTH_MAX = 249;

    private KeyTypes() {}

    static KeyType<Integer> integer(int min, int max) {
        return number(Form.OTHER, "", min, max, n -> (int) n);
    }

    static KeyType<Integer> nodeId() {
        KeyType<Integer> number = integer(0, NodeId.MAX);
        return new KeyType<>(
                number.name(),
                number.range() + ", or " + NodeId.AUTO_TEXT,
                "",
                text -> text.equalsIgnoreCase(NodeId.AUTO_TEXT)
                        ? NodeId.AUTO
                        : number.reader().apply(text));
    }

    static KeyType<Long> count(long min, long max) {
        return number(Form.OTHER, "", min, max, n -> n);
    }

    static KeyType<Long> millis(long min, long max) {
        return number(Form.MILLISECONDS, "milliseconds", min, max, n -> n);
    }

    static KeyType<Long> bytes(long min, long max) {
        return number(Form.BYTES, "bytes", min, max, n -> n);
    }

    private static <T> KeyType<T> number(Form form, String unit, long min, long max, LongFunction<T> boxed) {
        Function<String, T> reader = text -> {
            long n;
            try {
                n = Long.parseLong(text);
            } catch (NumberFormatException e) {
                String hint = unit.isEmpty() ? "" : " of " + unit + ", without a unit";
                throw new IllegalArgumentException("'" + text + "' is not a whole number" + hint, e);
            }
            if (n < min || n > max) {
                throw new IllegalArgumentException(n + " is out of range; it must be between " + min + " and " + max);
            }
            return boxed.apply(n);
        };
        return new KeyType<>("integer", min + " to " + max, unit, form, reader);
    }

    /** A share of something: above 0, at most 1. */
    static KeyType<Double> share() {
        return new KeyType<>("number", "above 0, at most 1", "", text -> {
            double share;
            try {
                share = Double.parseDouble(text);
            } catch (NumberFormatException e) {
                throw new IllegalArgumentException("'" + text + "' is not a number, as in 0.5", e);
            }
            if (!(share > 0 && share <= 1)) {
                throw new IllegalArgumentException("'" + text + "' is out of range; it must be above 0 and at most 1");
            }
            return share;
        });
    }

    static KeyType<Boolean> bool() {
        return new KeyType<>("boolean", "true or false", "", Form.BOOLEAN, text -> {
            if (!text.equalsIgnoreCase("true") && !text.equalsIgnoreCase("false")) {
                throw new IllegalArgumentException("'" + text + "' is neither true nor false");
            }
            return Boolean.parseBoolean(text);
        });
    }

    static KeyType<String> text() {
        return new KeyType<>("text", "up to " + TEXT_LENGTH_MAX + " characters", "", text -> {
            if (text.length() > TEXT_LENGTH_MAX) {
                throw new IllegalArgumentException(
                        "it has " + text.length() + " characters; " + TEXT_LENGTH_MAX + " are allowed");
            }
            return PlainValue.text(text);
        });
    }

    static KeyType<SharedIdentity> sharedIdentity() {
        return new KeyType<>("URI", "", "", text -> SharedIdentity.parse(PlainValue.text(text)));
    }

    static KeyType<Path> directory() {
        return new KeyType<>("directory", "", "", PlainValue::path);
    }

    static KeyType<Path> file() {
        return new KeyType<>("file", "", "", PlainValue::path);
    }

    /** One of a few words. */
    static <T> KeyType<T> word(T[] values, Function<T, String> wordOf) {
        String words = Arrays.stream(values).map(wordOf).collect(Collectors.joining(", "));
        return new KeyType<>(
                "word",
                words,
                "",
                Form.WORD,
                text -> Arrays.stream(values)
                        .filter(value -> wordOf.apply(value).equalsIgnoreCase(text))
                        .findFirst()
                        .orElseThrow(() -> new IllegalArgumentException("'" + text + "' is not one of " + words)));
    }

    static KeyType<HostPort> endpoint() {
        return new KeyType<>("host:port", "", "", HostPort::parse);
    }

    /** Addresses to connect to, so no wildcard. */
    static KeyType<List<HostPort>> endpoints() {
        return new KeyType<>(
                "list of host:port",
                "",
                "",
                Form.LIST,
                text -> eachOf(text, item -> {
                    HostPort endpoint = HostPort.parse(item);
                    if (endpoint.isWildcard()) {
                        throw new IllegalArgumentException("'" + item + "' must name a host to connect to");
                    }
                    return endpoint;
                }));
    }

    static KeyType<List<Voter>> voters() {
        return new KeyType<>("list of id@host:port", "", "", Form.LIST, text -> eachOf(text, Voter::parse));
    }

    static KeyType<Set<Role>> roles() {
        return new KeyType<>("list", "controller, broker, or both", "", Form.WORDS, text -> {
            Set<Role> roles = EnumSet.noneOf(Role.class);
            for (String word : eachOf(text, Function.identity())) {
                Role role = Arrays.stream(Role.values())
                        .filter(r -> r.word().equals(word))
                        .findFirst()
                        .orElseThrow(() -> new IllegalArgumentException(
                                "'" + word + "' is not a role; use controller, broker, or controller,broker"));
                if (!roles.add(role)) {
                    throw new IllegalArgumentException("'" + word + "' is listed twice");
                }
            }
            return new LinkedHashSet<>(roles);
        });
    }

    static KeyType<List<String>> hostNames() {
        return new KeyType<>(
                "list of host names", "", "", Form.LIST, text -> List.copyOf(eachOf(text, PlainValue::text)));
    }

    static KeyType<Map<String, String>> labels() {
        return new KeyType<>("list of name=value", "", "", Form.LIST, text -> {
            Map<String, String> labels = new LinkedHashMap<>();
            for (String item : eachOf(text, PlainValue::text)) {
                int equals = item.indexOf('=');
                if (equals < 1) {
                    throw new IllegalArgumentException("'" + item + "' must be name=value");
                }
                String name = item.substring(0, equals).strip();
                if (labels.put(name, item.substring(equals + 1).strip()) != null) {
                    throw new IllegalArgumentException("'" + name + "' is listed twice");
                }
            }
            return Map.copyOf(labels);
        });
    }

    private static <T> List<T> eachOf(String text, Function<String, T> reader) {
        List<T> items = new ArrayList<>();
        List<String> problems = new ArrayList<>();
        for (String item : text.split(",", -1)) {
            if (item.isBlank()) {
                throw new IllegalArgumentException("'" + text + "' has an empty entry; check for an extra comma");
            }
            try {
                items.add(reader.apply(item.strip()));
            } catch (IllegalArgumentException e) {
                problems.add(String.valueOf(e.getMessage()));
            }
        }
        if (!problems.isEmpty()) {
            throw new IllegalArgumentException(String.join("; ", problems));
        }
        return List.copyOf(items);
    }
}
