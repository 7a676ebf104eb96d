package io.muster.it.packaging;

import static org.assertj.core.api.Assertions.assertThat;

import io.muster.it.Artifact;
import java.io.IOException;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.jar.JarEntry;
import java.util.jar.JarFile;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.objectweb.asm.ClassReader;
import org.objectweb.asm.ClassVisitor;
import org.objectweb.asm.ClassWriter;
import org.objectweb.asm.MethodVisitor;
import org.objectweb.asm.Opcodes;

/** In the distribution and in {@code muster-embedded}, Ratis runs on other versions of gRPC, Netty, protobuf and Guava than it was compiled against. */
@Tag("gate")
class ShadedLinkageIT {
    private static final String RATIS = "io/muster/shaded/org/apache/ratis/";
    private static final String PROTOBUF = "io.muster.shaded.com.google.protobuf.";

    @ParameterizedTest
    @EnumSource(names = {"DISTRIBUTION", "EMBEDDED"})
    void everyReferenceOfRatisAndOfItsUsersResolves(Artifact artifact) throws IOException {
        List<String> entries = new ArrayList<>();
        for (Path file : artifact.jars()) {
            try (JarFile jar = new JarFile(file.toFile())) {
                jar.stream().map(JarEntry::getName).forEach(entries::add);
            }
        }
        List<String> classes = entries.stream()
                .filter(
                        name -> name.matches(
                                "((io/muster/shaded/)?org/apache/ratis|io/muster/quorum|io/muster/shaded/io/grpc/netty)/.*\\.class"))
                .map(name -> name.substring(0, name.length() - ".class".length()))
                .toList();

        assertThat(entries)
                .filteredOn(name -> name.matches(".*ratis/thirdparty.*|META-INF/native/.*tcnative.*"))
                .isEmpty();
        assertThat(classes).hasSizeGreaterThan(1_000);
        try (Loader loader = new Loader(artifact)) {
            assertThat(Linkage.problems(classes, loader)).isEmpty();
        }
    }

    @Test
    void theCheckFindsAMissingMethodOfALibraryUnderItsOwnName() throws IOException {
        try (Loader loader = new Loader(Artifact.DISTRIBUTION) {
            @Override
            protected Class<?> findClass(String name) throws ClassNotFoundException {
                return name.endsWith(".UnsafeByteOperations") ? without(name, "unsafeWrap") : super.findClass(name);
            }
        }) {
            assertThat(Linkage.problems(List.of("io/muster/quorum/wire/ProtobufBridge"), loader))
                    .anyMatch(problem -> problem.contains("unsafeWrap"));
        }
    }

    @Test
    void theCheckFindsAMissingClassAMissingMethodAndAnUnimplementedOne() throws IOException {
        try (Loader loader = new Loader(Artifact.EMBEDDED) {
            @Override
            protected Class<?> findClass(String name) throws ClassNotFoundException {
                if (name.endsWith(".EpollEventLoopGroup")) {
                    throw new ClassNotFoundException(name);
                }
                return name.equals(PROTOBUF + "UnsafeByteOperations")
                        ? without(name, "unsafeWrap")
                        : name.endsWith(".VoterNameResolver") ? without(name, "priority") : super.findClass(name);
            }
        }) {
            assertThat(Linkage.problems(List.of(RATIS + "util/NettyUtils"), loader))
                    .anyMatch(problem -> problem.contains("EpollEventLoopGroup"));
            assertThat(Linkage.problems(List.of("io/muster/quorum/wire/ProtobufBridge"), loader))
                    .anyMatch(problem -> problem.contains("unsafeWrap"));
            assertThat(Linkage.problems(List.of("io/muster/quorum/wire/VoterNameResolver"), loader))
                    .anyMatch(problem -> problem.contains("priority"));
        }
    }

    /** An artifact and its dependencies, apart from the class path of this test. */
    private static class Loader extends URLClassLoader {
        Loader(Artifact artifact) throws IOException {
            super(urls(artifact), ClassLoader.getPlatformClassLoader());
        }

        private static URL[] urls(Artifact artifact) throws IOException {
            List<URL> urls = new ArrayList<>();
            for (Path jar : artifact.jars()) {
                urls.add(jar.toUri().toURL());
            }
            return urls.toArray(URL[]::new);
        }

        Class<?> without(String name, String method) {
            ClassWriter writer = new ClassWriter(0);
            ClassReader reader = Linkage.read(name.replace('.', '/'), this);
            reader.accept(
                    new ClassVisitor(Opcodes.ASM9, writer) {
                        @Override
                        public @Nullable MethodVisitor visitMethod(
                                int access, String own, String descriptor, String signature, String[] exceptions) {
                            return own.equals(method)
                                    ? null
                                    : super.visitMethod(access, own, descriptor, signature, exceptions);
                        }
                    },
                    0);
            byte[] bytes = writer.toByteArray();
            return defineClass(name, bytes, 0, bytes.length);
        }
    }
}
