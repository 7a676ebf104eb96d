package io.muster.quorum.oracle;

import static java.lang.constant.ConstantDescs.CD_Object;
import static java.lang.constant.ConstantDescs.CD_void;

import java.lang.classfile.ClassModel;
import java.lang.classfile.ClassTransform;
import java.lang.classfile.CodeBuilder;
import java.lang.classfile.CodeElement;
import java.lang.classfile.CodeTransform;
import java.lang.classfile.MethodModel;
import java.lang.classfile.TypeKind;
import java.lang.constant.ClassDesc;
import java.lang.constant.MethodTypeDesc;
import java.util.List;
import java.util.function.BiConsumer;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.server.raftlog.RaftLogBase;
import org.apache.ratis.server.storage.RaftStorageMetadata;
import org.apache.ratis.thirdparty.io.grpc.ServerBuilder;
import org.jspecify.annotations.Nullable;

/**
 * Reports to {@link RaftRules} what the voters of one group do to their logs, and puts the {@link Network} in front of their servers. Each
 * public method is called at the start of a method of Ratis, with its receiver and its first argument. Thread-safe.
 */
public final class Probes implements AutoCloseable {
    private static final String LOG = "org/apache/ratis/server/raftlog/segmented/SegmentedRaftLog";
    private static volatile @Nullable Probes current;

    private final String group;
    private final RaftRules rules;
    private final Network network;

    private Probes(RaftGroupId group, RaftRules rules, Network network) {
        this.group = "@" + group;
        this.rules = rules;
        this.network = network;
    }

    /** Takes over the probes of this JVM until it is closed. */
    static Probes open(RaftGroupId group, RaftRules rules, Network network) {
        var probes = new Probes(group, rules, network);
        current = probes;
        return probes;
    }

    static List<Weaver.Rewrite> rewrites() {
        return List.of(
                new Call("org/apache/ratis/thirdparty/io/grpc/internal/ServerImplBuilder", "build", "building"),
                new Call(LOG, "appendEntryImpl", "appending"),
                new Call(LOG, "truncateImpl", "truncating"),
                new Call(LOG, "persistMetadata", "storing"),
                new Call("org/apache/ratis/server/impl/RaftServerImpl", "applyLogToStateMachine", "applying"));
    }

    /** The interceptor that is added last is nearest to the transport. */
    public static void building(Object server) {
        Probes probes = current;
        if (probes != null) {
            ((ServerBuilder<?>) server).intercept(probes.network);
        }
    }

    /** The caller holds the log's write lock. Ratis rejects an entry that does not continue the log. */
    public static void appending(Object target, LogEntryProto entry) {
        var log = (RaftLogBase) target;
        report(log.getName(), (rules, voter) -> {
            TermIndex last = log.getLastEntryTermIndex();
            if (last != null && last.getIndex() + 1 == entry.getIndex() && last.getTerm() <= entry.getTerm()) {
                rules.appended(voter, last, entry);
            } else if (log.getSnapshotIndex() + 1 == entry.getIndex()
                    && (last == null || last.getIndex() < log.getSnapshotIndex())) {
                rules.appended(voter, null, entry);
            }
        });
    }

    public static void truncating(Object target, long index) {
        var log = (RaftLogBase) target;
        report(log.getName(), (rules, voter) -> {
            TermIndex first = log.getTermIndex(index);
            if (first != null) {
                rules.truncated(voter, first);
            }
        });
    }

    public static void storing(Object log, RaftStorageMetadata state) {
        report(((RaftLogBase) log).getName(), (rules, voter) -> rules.storedTerm(voter, state.getTerm()));
    }

    public static void applying(Object division, LogEntryProto entry) {
        report(
                ((RaftServer.Division) division).getMemberId().toString(),
                (rules, voter) -> rules.applied(voter, entry));
    }

    /** @param member begins with "voter@group" */
    private static void report(String member, BiConsumer<RaftRules, String> event) {
        Probes probes = current;
        if (probes != null && member.contains(probes.group)) {
            Delays.runAs(
                    Delays.Activity.ORACLE, () -> event.accept(probes.rules, member.substring(0, member.indexOf('@'))));
        }
    }

    @Override
    public void close() {
        current = null;
    }

    private record Call(String className, String method, String probe) implements Weaver.Rewrite {
        @Override
        public boolean covers(String name) {
            return className.equals(name);
        }

        @Override
        public ClassTransform of(ClassModel original) {
            MethodModel target = original.methods().stream()
                    .filter(candidate -> candidate.methodName().equalsString(method))
                    .findFirst()
                    .orElseThrow(() -> new IllegalStateException("It has no method " + method));
            List<ClassDesc> first =
                    target.methodTypeSymbol().parameterList().stream().limit(1).toList();
            return ClassTransform.transformingMethodBodies(target::equals, new CodeTransform() {
                @Override
                public void atStart(CodeBuilder code) {
                    code.aload(0);
                    first.forEach(type -> code.loadLocal(TypeKind.from(type), 1));
                    code.invokestatic(
                            ClassDesc.of(Probes.class.getName()),
                            probe,
                            MethodTypeDesc.of(CD_void, first).insertParameterTypes(0, CD_Object));
                }

                @Override
                public void accept(CodeBuilder code, CodeElement element) {
                    code.with(element);
                }
            });
        }
    }
}
