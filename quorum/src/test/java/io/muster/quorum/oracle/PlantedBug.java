package io.muster.quorum.oracle;

import static java.lang.constant.ConstantDescs.MTD_void;
import static java.util.Objects.requireNonNull;

import io.muster.quorum.oracle.Trace.Rule;
import java.lang.classfile.ClassModel;
import java.lang.classfile.ClassTransform;
import java.lang.classfile.CodeBuilder;
import java.lang.classfile.CodeElement;
import java.lang.classfile.instruction.InvokeInstruction;
import java.lang.constant.ClassDesc;
import java.util.List;
import java.util.function.Consumer;

/** Bugs that the oracle must find. Each replaces a call in the loaded classes. */
enum PlantedBug {
    /** A vote does not wait for an append that Ratis has checked but not yet written, as in release 0.6.0. */
    VOTES_BESIDE_AN_APPEND,
    /** A voter forgets its vote when a second candidate of the term asks. */
    VOTES_TWICE,
    /** A voter takes each candidate's log for as new as its own. */
    VOTES_FOR_A_SHORTER_LOG,
    /** A leader commits an entry that any one voter has. */
    COMMITS_WITHOUT_A_MAJORITY;

    private static final String RATIS = "org/apache/ratis/server/impl/";

    Weaver.Rewrite rewrite() {
        return switch (this) {
            case VOTES_BESIDE_AN_APPEND ->
                new Replacement(
                        "io/muster/quorum/durability/RaftSteps$1",
                        "onHalfClose",
                        "run",
                        code -> code.swap().pop().invokeinterface(ClassDesc.of("java.lang.Runnable"), "run", MTD_void));
            case VOTES_TWICE ->
                new Replacement(
                        RATIS + "VoteContext",
                        "checkTerm",
                        "getVotedFor",
                        code -> code.pop().aconst_null());
            case VOTES_FOR_A_SHORTER_LOG ->
                new Replacement(
                        RATIS + "VoteContext",
                        "decideVote",
                        "compareLog",
                        code -> code.pop2().iconst_0());
            case COMMITS_WITHOUT_A_MAJORITY ->
                new Replacement(
                        RATIS + "LeaderStateImpl$MinMajorityMax",
                        "valueOf",
                        "getMajority",
                        code -> code.dup().arraylength().iconst_1().isub().laload());
        };
    }

    /** The rules that the bug can break first. */
    List<Rule> breaks() {
        return switch (this) {
            case VOTES_BESIDE_AN_APPEND, VOTES_FOR_A_SHORTER_LOG ->
                List.of(Rule.ACKNOWLEDGEMENT_BINDS, Rule.LEADER_COMPLETENESS);
            case VOTES_TWICE -> List.of(Rule.ONE_VOTE);
            case COMMITS_WITHOUT_A_MAJORITY -> List.of(Rule.MAJORITY_COMMITS);
        };
    }

    /** Replaces each call of {@code callee} in a method by code that finds the call's operands on the stack. */
    private record Replacement(String className, String method, String callee, Consumer<CodeBuilder> change)
            implements Weaver.Rewrite {
        Replacement {
            requireNonNull(PlantedBug.class.getResource("/" + className + ".class"), className);
        }

        @Override
        public boolean covers(String name) {
            return className.equals(name);
        }

        @Override
        public ClassTransform of(ClassModel original) {
            boolean hasCall = original.methods().stream()
                    .filter(candidate -> candidate.methodName().equalsString(method))
                    .flatMap(candidate -> candidate.code().orElseThrow().elementStream())
                    .anyMatch(this::isCall);
            if (!hasCall) {
                throw new IllegalStateException(method + " no longer calls " + callee);
            }
            return ClassTransform.transformingMethodBodies(
                    candidate -> candidate.methodName().equalsString(method), (code, element) -> {
                        if (isCall(element)) {
                            change.accept(code);
                        } else {
                            code.with(element);
                        }
                    });
        }

        private boolean isCall(CodeElement element) {
            return element instanceof InvokeInstruction call && call.name().equalsString(callee);
        }
    }
}
