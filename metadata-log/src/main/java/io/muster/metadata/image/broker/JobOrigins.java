package io.muster.metadata.image.broker;

import io.muster.metadata.image.resource.Reserved;
import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * Where the singletons of a process come from, for those whose names nobody chose. It is one reserved tag, which the log holds at every format
 * level: a digest of the class for each of the {@link CodeTags} in the order of their names, and then the application in hexadecimal. A tag for each job would
 * not fit a registration.
 *
 * @param application its name; may be empty
 * @param digests by the name of the job
 */
public record JobOrigins(String application, Map<String, String> digests) {

    private static final Pattern VALUE = Pattern.compile("([a-z0-9.]*):((?:[0-9a-f]{2})*+)");

    /** Of a process without derived names. */
    public static final JobOrigins NONE = new JobOrigins("", Map.of());

    public JobOrigins {
        digests = Map.copyOf(digests);
    }

    /** @param classes the name of each job's class, by the name of the job */
    public static JobOrigins of(String application, Map<String, String> classes) {
        Map<String, String> digests = new HashMap<>();
        classes.forEach(
                (job, type) -> digests.put(job, Integer.toUnsignedString(type.hashCode(), Character.MAX_RADIX)));
        return new JobOrigins(application, digests);
    }

    /** Reads the tags of a process. */
    public static JobOrigins in(Map<String, String> tags) {
        Matcher value = VALUE.matcher(Reserved.origins(tags));
        if (!value.matches()) {
            return NONE;
        }
        List<String> jobs = jobs(tags);
        String[] listed = value.group(1).split("\\.", -1);
        if (listed.length != jobs.size()) {
            return NONE;
        }
        Map<String, String> digests = new HashMap<>();
        for (int i = 0; i < listed.length; i++) {
            if (!listed[i].isEmpty()) {
                digests.put(jobs.get(i), listed[i]);
            }
        }
        return new JobOrigins(new String(HexFormat.of().parseHex(value.group(2)), StandardCharsets.UTF_8), digests);
    }

    /** The tag to add to those of a process, which must have all its code tags; none without a derived name. */
    public Map<String, String> tagBeside(Map<String, String> tags) {
        if (digests.isEmpty()) {
            return Map.of();
        }
        String listed =
                jobs(tags).stream().map(job -> digests.getOrDefault(job, "")).collect(Collectors.joining("."));
        return Reserved.originsTag(
                listed + ":" + HexFormat.of().formatHex(application.getBytes(StandardCharsets.UTF_8)));
    }

    private static List<String> jobs(Map<String, String> tags) {
        return tags.keySet().stream()
                .flatMap(tag -> Reserved.resourceOf(tag).stream())
                .sorted()
                .toList();
    }

    /** The names that both derive from different code. A release may rename the application or a class, so one difference is not enough. */
    public List<String> conflictsWith(JobOrigins other) {
        if (application.equals(other.application)) {
            return List.of();
        }
        return digests.entrySet().stream()
                .filter(job -> !job.getValue().equals(other.digests.getOrDefault(job.getKey(), job.getValue())))
                .map(Map.Entry::getKey)
                .sorted()
                .toList();
    }
}
