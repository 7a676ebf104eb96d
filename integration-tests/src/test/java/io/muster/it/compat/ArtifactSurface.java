package io.muster.it.compat;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.IntStream;
import javax.xml.parsers.DocumentBuilderFactory;
import javax.xml.xpath.XPathConstants;
import javax.xml.xpath.XPathFactory;
import org.w3c.dom.Document;
import org.w3c.dom.NodeList;

/** The baseline lines of the published artifacts: the API that each contains, and the artifacts that it brings along. */
final class ArtifactSurface {
    private static final String DEPENDENCIES = "/project/dependencies/dependency"
            + "[groupId='io.muster' and (not(scope) or scope='compile') and not(optional='true')]/artifactId";

    private ArtifactSurface() {}

    static Set<String> of(Path root, List<Class<?>> api) throws Exception {
        Set<String> lines = new TreeSet<>();
        for (String module : select(root, "/project/modules/module")) {
            Path dir = root.resolve(module);
            if (select(dir, "/project/properties/maven.deploy.skip").contains("true")) {
                continue;
            }
            String artifact = select(dir, "/project/artifactId").get(0);
            lines.add(artifact);
            select(dir, DEPENDENCIES).forEach(other -> lines.add(artifact + " depends on " + other));
            for (Class<?> type : api) {
                if (Files.exists(dir.resolve("src/main/java/" + type.getName().replace('.', '/') + ".java"))) {
                    lines.add(artifact + " contains " + type.getName());
                }
            }
            for (String messages : List.of(ProtoSurface.LOG, ProtoSurface.RPC)) {
                if (Files.exists(dir.resolve("src/main/protobuf/" + messages.replace('.', '/')))) {
                    lines.add(artifact + " contains " + messages);
                }
            }
        }
        return lines;
    }

    private static List<String> select(Path module, String path) throws Exception {
        Document pom = DocumentBuilderFactory.newInstance()
                .newDocumentBuilder()
                .parse(module.resolve("pom.xml").toFile());
        NodeList nodes = (NodeList) XPathFactory.newInstance().newXPath().evaluate(path, pom, XPathConstants.NODESET);
        return IntStream.range(0, nodes.getLength())
                .mapToObj(i -> nodes.item(i).getTextContent())
                .toList();
    }
}
