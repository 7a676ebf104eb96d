package io.muster.quorum.oracle;

import java.lang.classfile.ClassFile;
import java.lang.classfile.ClassHierarchyResolver;
import java.lang.classfile.ClassModel;
import java.lang.classfile.ClassTransform;
import java.lang.instrument.ClassFileTransformer;
import java.lang.instrument.Instrumentation;
import java.lang.instrument.UnmodifiableClassException;
import java.security.ProtectionDomain;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import net.bytebuddy.agent.ByteBuddyAgent;
import org.jspecify.annotations.Nullable;

/** Rewrites classes of this JVM, and restores them when it closes, so that later tests run the original code. Thread-safe. */
final class Weaver implements ClassFileTransformer, AutoCloseable {
    /** A change of bytecode. It runs while a class is loaded, so it must not load the classes that it changes. */
    interface Rewrite {
        /** @param className in internal form, with slashes */
        boolean covers(String className);

        ClassTransform of(ClassModel original);
    }

    private static final ClassLoader LOADER = Weaver.class.getClassLoader();

    private final Instrumentation jvm = ByteBuddyAgent.install();
    private final ClassFile classFiles = ClassFile.of(ClassFile.ClassHierarchyResolverOption.of(
            ClassHierarchyResolver.ofResourceParsing(LOADER).cached()));
    private final List<Rewrite> rewrites;

    /** The JVM ignores the exceptions of a transformer. */
    private final Queue<AssertionError> errors = new ConcurrentLinkedQueue<>();

    Weaver(List<Rewrite> rewrites) {
        this.rewrites = List.copyOf(rewrites);
        Class<?>[] unused = loadedTargets(); // loads the code of the filters, which the transformer needs
        jvm.addTransformer(this, true);
        retransform();
    }

    @Override
    public byte @Nullable [] transform(
            @Nullable ClassLoader loader,
            @Nullable String name,
            @Nullable Class<?> loaded,
            @Nullable ProtectionDomain domain,
            byte[] original) {
        if (name == null || !LOADER.equals(loader) || isTestCode(domain)) {
            return null;
        }
        byte[] changed = null;
        try {
            for (Rewrite rewrite : rewrites) {
                if (rewrite.covers(name)) {
                    ClassModel model = classFiles.parse(changed == null ? original : changed);
                    changed = classFiles.transformClass(model, rewrite.of(model));
                }
            }
        } catch (RuntimeException | LinkageError e) {
            errors.add(new AssertionError("Cannot rewrite " + name, e));
        }
        return changed;
    }

    private static boolean isTestCode(@Nullable ProtectionDomain domain) {
        return Weaver.class.getProtectionDomain().equals(domain);
    }

    /** Fails if a class could not be rewritten. */
    void verify() {
        AssertionError first = errors.peek();
        if (first != null) {
            throw first;
        }
    }

    private Class<?>[] loadedTargets() {
        List<Class<?>> targets = new ArrayList<>();
        for (Class<?> type : jvm.getInitiatedClasses(LOADER)) {
            String name = type.getName().replace('.', '/');
            if (jvm.isModifiableClass(type) && rewrites.stream().anyMatch(rewrite -> rewrite.covers(name))) {
                targets.add(type);
            }
        }
        return targets.toArray(Class<?>[]::new);
    }

    private void retransform() {
        Class<?>[] targets = loadedTargets();
        try {
            if (targets.length > 0) {
                jvm.retransformClasses(targets);
            }
        } catch (UnmodifiableClassException e) {
            throw new AssertionError("Cannot rewrite one of " + Arrays.toString(targets), e);
        }
    }

    @Override
    public void close() {
        jvm.removeTransformer(this);
        retransform();
    }
}
