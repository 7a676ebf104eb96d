package io.muster.cli.manual;

import com.google.gson.GsonBuilder;
import com.google.gson.JsonArray;
import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import com.google.gson.JsonPrimitive;
import io.muster.cli.manual.ShadedJar.Library;
import java.io.IOException;
import java.net.JarURLConnection;
import java.net.URI;
import java.net.URL;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collections;
import java.util.HashMap;
import java.util.Map;
import java.util.function.Supplier;
import java.util.zip.ZipFile;

/**
 * Adds the libraries inside shaded jars to the CycloneDX file that Maven has written. Each becomes a top-level component, because some scanners
 * ignore nested ones, and a dependency of its jar. Stateless.
 */
public final class Sbom {
    private Sbom() {}

    /** Takes the file, and rewrites it. The class path must have the jars that it lists. */
    public static void main(String[] args) throws IOException {
        Path file = Path.of(args[0]);
        JsonObject bom = JsonParser.parseString(Files.readString(file)).getAsJsonObject();
        Map<String, Path> jars = jarsOfClassPath();
        for (JsonElement listed : bom.getAsJsonArray("components").deepCopy()) {
            JsonObject component = listed.getAsJsonObject();
            // A run without "clean" may find what the previous one added; only Maven's components have hashes. Muster's
            // own jars shade only
            // libraries that their poms declare.
            if (!component.has("hashes") || text(component, "group").equals("io.muster")) {
                continue;
            }
            Library host = new Library(text(component, "group"), text(component, "name"), text(component, "version"));
            Path jar = jars.get(host.name() + "-" + host.version() + ".jar");
            if (jar == null) {
                throw new IOException(
                        file + " lists " + purl(host) + ", which is not on the class path; see cli/pom.xml");
            }
            try (ZipFile zip = new ZipFile(jar.toFile())) {
                new ShadedJar(zip, host).libraries().forEach(library -> add(bom, text(component, "bom-ref"), library));
            }
        }
        Files.writeString(
                file,
                new GsonBuilder()
                                .setPrettyPrinting()
                                .disableHtmlEscaping()
                                .create()
                                .toJson(bom) + "\n");
    }

    /** By file name. */
    private static Map<String, Path> jarsOfClassPath() throws IOException {
        Map<String, Path> jars = new HashMap<>();
        for (URL manifest : Collections.list(Sbom.class.getClassLoader().getResources("META-INF/MANIFEST.MF"))) {
            if (manifest.openConnection() instanceof JarURLConnection connection) {
                Path jar = Path.of(URI.create(connection.getJarFileURL().toString()));
                jars.put(jar.getFileName().toString(), jar);
            }
        }
        return jars;
    }

    private static void add(JsonObject bom, String hostRef, Library library) {
        String ref = purl(library);
        findOrAdd(bom.getAsJsonArray("components"), "bom-ref", ref, () -> component(library));
        findOrAdd(bom.getAsJsonArray("dependencies"), "ref", ref, Sbom::noDependencies);
        JsonArray dependsOn = findOrAdd(bom.getAsJsonArray("dependencies"), "ref", hostRef, Sbom::noDependencies)
                .getAsJsonArray("dependsOn");
        if (!dependsOn.contains(new JsonPrimitive(ref))) {
            dependsOn.add(ref);
        }
    }

    private static JsonObject findOrAdd(JsonArray objects, String key, String value, Supplier<JsonObject> create) {
        for (JsonElement object : objects) {
            if (text(object.getAsJsonObject(), key).equals(value)) {
                return object.getAsJsonObject();
            }
        }
        JsonObject added = create.get();
        added.addProperty(key, value);
        objects.add(added);
        return added;
    }

    private static JsonObject component(Library library) {
        JsonObject component = new JsonObject();
        component.addProperty("type", "library");
        component.addProperty("group", library.group());
        component.addProperty("name", library.name());
        if (!library.version().isEmpty()) {
            component.addProperty("version", library.version());
        }
        component.addProperty("description", "Shaded into the jars that depend on it");
        component.addProperty("scope", "required");
        component.addProperty("purl", purl(library));
        return component;
    }

    private static JsonObject noDependencies() {
        JsonObject node = new JsonObject();
        node.add("dependsOn", new JsonArray());
        return node;
    }

    private static String purl(Library library) {
        return "pkg:maven/" + library.group() + "/" + library.name()
                + (library.version().isEmpty() ? "" : "@" + library.version()) + "?type=jar";
    }

    private static String text(JsonObject object, String key) {
        return object.get(key).getAsString();
    }
}
