package io.muster.testkit.process;

import java.util.List;

/** A fault in real processes or their network, and the action that reverts it. */
public record InjectedFault(Runnable inject, Runnable revert) {
    /** Runs while a fault is in effect. */
    @FunctionalInterface
    public interface Action<E extends Exception> {
        void run() throws E;
    }

    /** SIGKILL, then a restart. */
    public static InjectedFault kill(List<? extends ManagedProcess> nodes) {
        return new InjectedFault(() -> nodes.forEach(ManagedProcess::kill), () -> nodes.forEach(ManagedProcess::start));
    }

    /** SIGSTOP, then SIGCONT. */
    public static InjectedFault pause(ManagedProcess node) {
        return new InjectedFault(node::pause, node::resume);
    }

    /** A network partition. */
    public static InjectedFault cut(NetworkLab lab, List<NetworkLab.Direction> links) {
        return new InjectedFault(() -> links.forEach(lab::cut), () -> links.forEach(lab::heal));
    }

    /** Injects the fault for the duration of {@code action}, and reverts it even if that throws. */
    public <E extends Exception> void during(Action<E> action) throws E {
        inject.run();
        try {
            action.run();
        } finally {
            revert.run();
        }
    }
}
