package io.muster.quorum.oracle;

import static java.lang.constant.ConstantDescs.CD_String;
import static java.lang.constant.ConstantDescs.CD_int;
import static java.lang.constant.ConstantDescs.CD_void;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.lang.classfile.ClassFile;
import java.lang.classfile.ClassModel;
import java.lang.classfile.ClassTransform;
import java.lang.classfile.CodeBuilder;
import java.lang.classfile.CodeElement;
import java.lang.classfile.CodeModel;
import java.lang.classfile.CodeTransform;
import java.lang.classfile.Instruction;
import java.lang.classfile.MethodModel;
import java.lang.classfile.MethodTransform;
import java.lang.classfile.Opcode;
import java.lang.classfile.instruction.InvokeDynamicInstruction;
import java.lang.classfile.instruction.InvokeInstruction;
import java.lang.classfile.instruction.LineNumber;
import java.lang.classfile.instruction.MonitorInstruction;
import java.lang.constant.ClassDesc;
import java.lang.constant.DirectMethodHandleDesc;
import java.lang.constant.MethodTypeDesc;
import java.lang.reflect.AccessFlag;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/** Inserts calls of {@link Delays#pass} into Ratis and Muster's quorum code, wherever another thread could overtake. Thread-safe. */
final class DelayPoints implements Weaver.Rewrite {
    /** The kinds of points. */
    enum Kind {
        /** After a {@code synchronized} block. */
        BLOCK_EXIT,
        /** After the call of a {@code synchronized} method. A loaded method cannot lose that modifier, so the point is in its callers. */
        METHOD_EXIT,
        /** After the release of an explicit lock. */
        UNLOCK,
        /** Before a monitor or a lock is taken. */
        ENTRY,
        /** At the start of a thread's body, an executor's task or a stream's callback. */
        TASK
    }

    private static final List<String> PACKAGES = List.of(
            "io/muster/quorum/",
            "org/apache/ratis/grpc/",
            "org/apache/ratis/server/",
            "org/apache/ratis/statemachine/",
            "org/apache/ratis/util/");
    private static final String RATIS_LOCK = "org/apache/ratis/util/AutoCloseableLock";
    private static final Set<String> TASK_METHODS =
            Set.of("run", "call", "onNext", "onError", "onCompleted", "onMessage", "onHalfClose", "sendMessage");
    private static final ClassDesc DELAYS = ClassDesc.of(Delays.class.getName());
    private static final MethodTypeDesc PASS = MethodTypeDesc.of(CD_void, CD_int, CD_String);

    /** The names and descriptors of the {@code synchronized} methods of each class, including inherited ones. */
    private final Map<String, Set<String>> synchronizedMethods = new ConcurrentHashMap<>();

    @Override
    public boolean covers(String className) {
        return PACKAGES.stream().anyMatch(className::startsWith)
                && !className.contains("/metrics/")
                && !className.equals(RATIS_LOCK);
    }

    @Override
    public ClassTransform of(ClassModel original) {
        Set<String> tasks = tasksOf(original);
        String name = original.thisClass().asSymbol().displayName();
        return (builder, element) -> {
            if (element instanceof MethodModel method && !method.methodName().equalsString("<clinit>")) {
                String methodName = method.methodName().stringValue();
                boolean isTask = tasks.contains(methodName) && !method.flags().has(AccessFlag.BRIDGE);
                builder.transformMethod(
                        method, MethodTransform.transformingCode(new Inserter(name + "." + methodName, isTask)));
            } else {
                builder.with(element);
            }
        };
    }

    /** The usual entry points, and the lambdas and method references that are passed to an executor or a timer. */
    private static Set<String> tasksOf(ClassModel type) {
        Set<String> tasks = new HashSet<>(TASK_METHODS);
        for (MethodModel method : type.methods()) {
            String lambda = null;
            for (CodeElement element : method.code().map(CodeModel::elementList).orElse(List.of())) {
                if (element instanceof InvokeDynamicInstruction site
                        && site.bootstrapArgs().size() > 1
                        && site.bootstrapArgs().get(1) instanceof DirectMethodHandleDesc body) {
                    lambda = body.methodName();
                } else if (lambda != null
                        && element instanceof InvokeInstruction call
                        && call.name().stringValue().matches("execute|submit|schedule.*|repeat|onTimeout|.*Async")) {
                    tasks.add(lambda);
                    lambda = null;
                }
            }
        }
        tasks.remove("<init>");
        return tasks;
    }

    private Set<String> synchronizedMethodsOf(String className) {
        if (!covers(className)) {
            return Set.of();
        }
        Set<String> known = synchronizedMethods.get(className);
        if (known != null) {
            return known;
        }
        ClassModel type = read(className);
        Set<String> found = new HashSet<>();
        type.superclass().ifPresent(parent -> found.addAll(synchronizedMethodsOf(parent.asInternalName())));
        type.methods().stream()
                .filter(method -> method.flags().has(AccessFlag.SYNCHRONIZED))
                .forEach(method -> found.add(
                        method.methodName().stringValue() + method.methodType().stringValue()));
        synchronizedMethods.put(className, found);
        return found;
    }

    private static ClassModel read(String className) {
        try (InputStream in = DelayPoints.class.getResourceAsStream("/" + className + ".class")) {
            return ClassFile.of().parse(in.readAllBytes());
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Rewrites one method. */
    private final class Inserter implements CodeTransform {
        private final String method;
        private final boolean isTask;
        private int line;

        /** Waits for the next instruction. A call inside the exception range of a monitor's exit would keep the JIT from compiling. */
        private @Nullable Kind pending;

        private int pendingLine;

        Inserter(String method, boolean isTask) {
            this.method = method;
            this.isTask = isTask;
        }

        @Override
        public void atStart(CodeBuilder code) {
            if (isTask) {
                insert(code, Kind.TASK, method);
            }
        }

        @Override
        public void accept(CodeBuilder code, CodeElement element) {
            if (element instanceof LineNumber number) {
                line = number.line();
            } else if (element instanceof Instruction instruction) {
                if (pending != null) {
                    insert(code, pending, method + ":" + pendingLine);
                }
                pending = exitBy(instruction);
                pendingLine = line;
                if (pending == Kind.METHOD_EXIT || isEntry(instruction)) {
                    insert(code, Kind.ENTRY, method + ":" + line);
                }
            }
            code.with(element);
        }

        private @Nullable Kind exitBy(Instruction instruction) {
            if (!(instruction instanceof InvokeInstruction call)) {
                return instruction.opcode() == Opcode.MONITOREXIT ? Kind.BLOCK_EXIT : null;
            }
            String owner = call.owner().asInternalName();
            String name = call.name().stringValue();
            if (name.equals("unlock") || (owner.equals(RATIS_LOCK) && name.equals("close"))) {
                return Kind.UNLOCK;
            }
            return synchronizedMethodsOf(owner).contains(name + call.type().stringValue()) ? Kind.METHOD_EXIT : null;
        }

        private static boolean isEntry(Instruction instruction) {
            return switch (instruction) {
                case MonitorInstruction monitor -> monitor.opcode() == Opcode.MONITORENTER;
                case InvokeInstruction call ->
                    call.name().equalsString("lock")
                            || call.name().equalsString("tryLock")
                            || call.type().stringValue().endsWith(RATIS_LOCK + ";");
                default -> false;
            };
        }

        @SuppressWarnings("EnumOrdinal") // bytecode has no constants of an enum
        private static void insert(CodeBuilder code, Kind kind, String site) {
            code.loadConstant(kind.ordinal()).ldc(site).invokestatic(DELAYS, "pass", PASS);
        }
    }
}
