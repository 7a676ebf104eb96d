package io.muster.it.packaging;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.MethodType;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import org.objectweb.asm.ClassReader;
import org.objectweb.asm.ClassVisitor;
import org.objectweb.asm.Handle;
import org.objectweb.asm.MethodVisitor;
import org.objectweb.asm.Opcodes;
import org.objectweb.asm.Type;

/** Makes the JVM verify classes and resolve their references to libraries, without running them. It does that lazily otherwise. */
final class Linkage extends MethodVisitor {
    /** The libraries that replace Ratis's own copies, and those copies, to which no reference may remain. */
    private static final List<String> LIBRARIES =
            List.of("io/muster/shaded/", "io/grpc/", "com/google/", "org/apache/ratis/thirdparty/");

    private final Class<?> user;
    private final Set<String> problems;
    private final Set<String> seen = new HashSet<>();

    private interface Resolution {
        void run() throws ReflectiveOperationException;
    }

    private Linkage(Class<?> user, Set<String> problems) {
        super(Opcodes.ASM9);
        this.user = user;
        this.problems = problems;
    }

    /** @param classes by their internal names */
    static Set<String> problems(List<String> classes, ClassLoader loader) {
        Set<String> problems = new TreeSet<>();
        for (String name : classes) {
            try {
                Class<?> user = Class.forName(name.replace('/', '.'), false, loader);
                unimplemented(user).forEach(method -> problems.add(name + " does not implement " + method));
                Linkage code = new Linkage(user, problems);
                ClassVisitor methods = new ClassVisitor(Opcodes.ASM9) {
                    @Override
                    public MethodVisitor visitMethod(
                            int access, String own, String type, String generic, String[] thrown) {
                        return code;
                    }
                };
                read(name, loader).accept(methods, ClassReader.SKIP_DEBUG | ClassReader.SKIP_FRAMES);
            } catch (ClassNotFoundException | LinkageError e) {
                problems.add(name + ": " + e);
            }
        }
        return problems;
    }

    static ClassReader read(String name, ClassLoader loader) {
        try (InputStream in = loader.getResourceAsStream(name + ".class")) {
            return new ClassReader(in);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Reflection on the methods also verifies the class. */
    private static List<Method> unimplemented(Class<?> type) {
        List<Method> nearestFirst = new ArrayList<>();
        for (Class<?> each = type; each != null; each = each.getSuperclass()) {
            nearestFirst.addAll(Arrays.asList(each.getDeclaredMethods()));
        }
        nearestFirst.addAll(Arrays.asList(type.getMethods()));
        Set<List<Object>> found = new HashSet<>();
        return nearestFirst.stream()
                .filter(method -> found.add(List.of(method.getName(), Type.getMethodDescriptor(method))))
                .filter(method ->
                        Modifier.isAbstract(method.getModifiers()) && !Modifier.isAbstract(type.getModifiers()))
                .toList();
    }

    @Override
    public void visitTypeInsn(int opcode, String type) {
        resolve(type, "", () -> lookup().accessClass(load(type)));
    }

    @Override
    public void visitLdcInsn(Object value) {
        if (value instanceof Type type && type.getSort() == Type.OBJECT) {
            visitTypeInsn(Opcodes.LDC, type.getInternalName());
        }
    }

    @Override
    public void visitFieldInsn(int opcode, String owner, String name, String descriptor) {
        resolve(owner, name, () -> {
            Class<?> type = methodType("()" + descriptor).returnType();
            if (opcode == Opcodes.GETSTATIC || opcode == Opcodes.PUTSTATIC) {
                lookup().findStaticGetter(load(owner), name, type);
            } else {
                lookup().findGetter(load(owner), name, type);
            }
        });
    }

    @Override
    public void visitMethodInsn(int opcode, String owner, String name, String descriptor, boolean isInterface) {
        resolve(owner, name + descriptor, () -> {
            Class<?> target = load(owner);
            MethodType type = methodType(descriptor);
            if (target.isInterface() != isInterface) {
                throw new IncompatibleClassChangeError("a class has become an interface, or the reverse");
            } else if (opcode == Opcodes.INVOKESTATIC) {
                lookup().findStatic(target, name, type);
            } else if (!name.equals("<init>")) {
                lookup().findVirtual(target, name, type);
            } else if (target != user.getSuperclass()
                    || !Modifier.isProtected(
                            target.getDeclaredConstructor(type.parameterArray()).getModifiers())) {
                lookup().findConstructor(target, type);
            }
        });
    }

    @Override
    public void visitInvokeDynamicInsn(String name, String descriptor, Handle bootstrap, Object... arguments) {
        resolve(Type.getReturnType(descriptor).getInternalName(), name + descriptor, () -> methodType(descriptor));
        for (Object argument : arguments) {
            if (argument instanceof Handle target && target.getTag() >= Opcodes.H_INVOKEVIRTUAL) {
                int opcode = target.getTag() == Opcodes.H_INVOKESTATIC ? Opcodes.INVOKESTATIC : Opcodes.INVOKEVIRTUAL;
                visitMethodInsn(opcode, target.getOwner(), target.getName(), target.getDesc(), target.isInterface());
            }
        }
    }

    private void resolve(String owner, String member, Resolution resolution) {
        if (LIBRARIES.stream().anyMatch(owner::startsWith) && seen.add(owner + member)) {
            try {
                resolution.run();
            } catch (ReflectiveOperationException | LinkageError | TypeNotPresentException e) {
                problems.add(user.getName() + " refers to " + owner + " " + member + ": " + e);
            }
        }
    }

    private MethodHandles.Lookup lookup() throws IllegalAccessException {
        return MethodHandles.privateLookupIn(user, MethodHandles.lookup());
    }

    private Class<?> load(String name) throws ClassNotFoundException {
        return Class.forName(name.replace('/', '.'), false, user.getClassLoader());
    }

    private MethodType methodType(String descriptor) {
        return MethodType.fromMethodDescriptorString(descriptor, user.getClassLoader());
    }
}
