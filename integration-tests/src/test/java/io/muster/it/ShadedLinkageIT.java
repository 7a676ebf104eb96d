package io.muster.it;

import static org.assertj.core.api.Assertions.assertThat;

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
import org.objectweb.asm.ClassReader;
import org.objectweb.asm.ClassVisitor;
import org.objectweb.asm.ClassWriter;
import org.objectweb.asm.MethodVisitor;
import org.objectweb.asm.Opcodes;

/** In {@code muster-embedded}, Ratis runs on other versions of gRPC, Netty, protobuf and Guava than it was compiled against. */
class ShadedLinkageIT {
    private static final String RATIS = "io/muster/shaded/org/apache/ratis/";
    private static final String PROTOBUF = "io.muster.shaded.com.google.protobuf.";

    @Test
    @Tag("smoke")
    void everyReferenceOfRatisAndOfItsUsersResolves() throws IOException {
        try (Loader loader = new Loader();
                JarFile jar = new JarFile(EmbeddedJar.file().toFile())) {
            List<String> entries = jar.stream().map(JarEntry::getName).toList();
            List<String> classes = entries.stream()
                    .filter(name -> name.endsWith(".class"))
                    .filter(name -> name.startsWith(RATIS) || name.startsWith("io/muster/quorum/"))
                    .map(name -> name.substring(0, name.length() - ".class".length()))
                    .toList();

            assertThat(entries)
                    .filteredOn(name -> name.matches(".*ratis/thirdparty.*|META-INF/native/.*tcnative.*"))
                    .isEmpty();
            assertThat(classes).hasSizeGreaterThan(1_000);
            assertThat(Linkage.problems(classes, loader)).isEmpty();
        }
    }

    @Test
    @Tag("smoke")
    void theCheckFindsAMissingClassAMissingMethodAndAnUnimplementedOne() throws IOException {
        try (Loader loader = new Loader() {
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

    /** The jar and its dependencies, apart from the class path of this test. */
    private static class Loader extends URLClassLoader {
        Loader() throws IOException {
            super(urls(), ClassLoader.getPlatformClassLoader());
        }

        private static URL[] urls() throws IOException {
            List<URL> urls = new ArrayList<>();
            for (String jar : EmbeddedJar.path().split(":", -1)) {
                urls.add(Path.of(jar).toUri().toURL());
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
