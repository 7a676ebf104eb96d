package io.muster.cli.manual;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.io.InputStream;
import java.lang.module.ModuleDescriptor;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Properties;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.zip.ZipEntry;
import java.util.zip.ZipFile;

/** Finds the libraries that a jar has copied into itself. Its pom does not declare them, so Maven does not know them. Not thread-safe. */
final class ShadedJar {
    /** @param version empty if the jar does not record it */
    record Library(String group, String name, String version) {}

    /**
     * The libraries that may leave no {@code pom.properties}: group, name, and the end of the path of one of their files. A leading slash
     * matches only a relocated class.
     */
    private static final String MARKERS = """
            com.google.protobuf protobuf-java /com/google/protobuf/Message.class
            com.google.protobuf protobuf-java-util /com/google/protobuf/util/JsonFormat.class
            io.grpc grpc-api /io/grpc/Status.class
            io.grpc grpc-core /io/grpc/internal/GrpcUtil.class
            io.grpc grpc-netty /io/grpc/netty/NettyServerBuilder.class
            io.grpc grpc-protobuf /io/grpc/protobuf/ProtoUtils.class
            io.grpc grpc-protobuf-lite /io/grpc/protobuf/lite/ProtoLiteUtils.class
            io.grpc grpc-stub /io/grpc/stub/ClientCalls.class
            io.grpc grpc-util /io/grpc/util/ForwardingLoadBalancer.class
            io.netty netty-buffer /io/netty/buffer/ByteBuf.class
            io.netty netty-codec-base /io/netty/handler/codec/ByteToMessageDecoder.class
            io.netty netty-codec-compression /io/netty/handler/codec/compression/ZlibDecoder.class
            io.netty netty-codec-http /io/netty/handler/codec/http/HttpRequest.class
            io.netty netty-codec-http2 /io/netty/handler/codec/http2/Http2Connection.class
            io.netty netty-codec-socks /io/netty/handler/codec/socksx/SocksMessage.class
            io.netty netty-common /io/netty/util/Version.class
            io.netty netty-handler /io/netty/handler/ssl/SslHandler.class
            io.netty netty-handler-proxy /io/netty/handler/proxy/ProxyHandler.class
            io.netty netty-resolver /io/netty/resolver/AddressResolver.class
            io.netty netty-tcnative-boringssl-static _netty_tcnative_linux_x86_64.so
            io.netty netty-tcnative-classes /io/netty/internal/tcnative/SSL.class
            io.netty netty-transport /io/netty/channel/Channel.class
            io.netty netty-transport-classes-epoll /io/netty/channel/epoll/Epoll.class
            io.netty netty-transport-native-epoll _netty_transport_native_epoll_x86_64.so
            io.netty netty-transport-native-unix-common /io/netty/channel/unix/Socket.class
            io.perfmark perfmark-api /io/perfmark/PerfMark.class
            org.jctools jctools-core /org/jctools/queues/MpscArrayQueue.class
            """;

    private final ZipFile jar;
    private final Library host;

    /** @param host the coordinates of the jar itself */
    ShadedJar(ZipFile jar, Library host) {
        this.jar = jar;
        this.host = host;
    }

    /** Empty for an ordinary jar. */
    List<Library> libraries() throws IOException {
        List<Library> found = new ArrayList<>();
        for (ZipEntry entry : entries("/pom.properties")) {
            Properties pom = properties(entry);
            if (!host.name().equals(pom.getProperty("artifactId"))) {
                found.add(new Library(
                        pom.getProperty("groupId", ""),
                        pom.getProperty("artifactId", ""),
                        pom.getProperty("version", "")));
            }
        }
        // The poms are exact, also where a class has moved to another module between two versions.
        Set<String> groupsWithPoms = found.stream().map(Library::group).collect(Collectors.toSet());
        for (String line : MARKERS.lines().toList()) {
            String[] marker = line.split(" ", -1);
            if (!groupsWithPoms.contains(marker[0]) && !entries(marker[2]).isEmpty()) {
                found.add(new Library(marker[0], marker[1], version(marker[0], marker[1])));
            }
        }
        return found;
    }

    private String version(String group, String name) throws IOException {
        Optional<String> declared = versionInDependencies(group, name);
        if (declared.isPresent()) {
            return declared.get();
        } else if (name.startsWith("netty-tcnative")) {
            return versionOfModule("io.netty.internal.tcnative");
        } else if (group.equals("io.netty")) {
            return versionOfNetty();
        }
        return group.equals(host.group()) ? host.version() : "";
    }

    /** Apache projects list their dependencies in this file, including those that they do not copy. */
    private Optional<String> versionInDependencies(String group, String name) throws IOException {
        ZipEntry list = jar.getEntry("META-INF/DEPENDENCIES");
        if (list == null) {
            return Optional.empty();
        }
        try (InputStream in = jar.getInputStream(list)) {
            return Pattern.compile(Pattern.quote(" " + group + ":" + name + ":") + "\\w+:(\\S+)")
                    .matcher(new String(in.readAllBytes(), UTF_8))
                    .results()
                    .map(match -> match.group(1))
                    .findFirst();
        }
    }

    private String versionOfModule(String name) throws IOException {
        for (ZipEntry entry : entries("module-info.class")) {
            try (InputStream in = jar.getInputStream(entry)) {
                ModuleDescriptor module = ModuleDescriptor.read(in);
                if (module.name().equals(name)) {
                    return module.rawVersion().orElse("");
                }
            }
        }
        return "";
    }

    /** All modules of Netty have this file and the same version, so shading keeps that of an arbitrary one. */
    private String versionOfNetty() throws IOException {
        for (ZipEntry entry : entries("io.netty.versions.properties")) {
            Properties versions = properties(entry);
            for (String key : versions.stringPropertyNames()) {
                if (key.endsWith(".version")) {
                    return versions.getProperty(key, "");
                }
            }
        }
        return "";
    }

    private List<? extends ZipEntry> entries(String suffix) {
        return jar.stream().filter(entry -> entry.getName().endsWith(suffix)).toList();
    }

    private Properties properties(ZipEntry entry) throws IOException {
        Properties properties = new Properties();
        try (InputStream in = jar.getInputStream(entry)) {
            properties.load(in);
        }
        return properties;
    }
}
