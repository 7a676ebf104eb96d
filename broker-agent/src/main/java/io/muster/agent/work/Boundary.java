package io.muster.agent.work;

import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Calls code of the application so that nothing it does affects the next call on the same thread. Whatever it throws, an Error too,
 * is returned as a value. Afterwards the thread's interrupt is cleared, and its name, its priority and its context class loader are
 * restored. Thread-safe.
 */
public final class Boundary {
    /** A call into the application. */
    @FunctionalInterface
    public interface Call {
        void make() throws Exception;
    }

    private static final ScopedValue<Boundary> CURRENT = ScopedValue.newInstance();
    private static final Set<Thread> BORROWED = ConcurrentHashMap.newKeySet();

    private final ThreadLocal<Boolean> inside = new ThreadLocal<>();

    /** Makes the call on this thread; returns what it threw, null if it returned. Throws nothing. */
    public @Nullable Throwable make(Call call) {
        Thread thread = Thread.currentThread();
        String name = thread.getName();
        int priority = thread.getPriority();
        ClassLoader loader = thread.getContextClassLoader();
        // The application may have kept a reference to this thread and interrupted it after an earlier call.
        var unused = Thread.interrupted();
        try {
            makeInside(call);
            return null;
        } catch (Throwable thrown) { // an Error too: it concerns this call only
            return ApplicationFailure.of(thrown);
        } finally {
            restore(thread, name, priority, loader);
        }
    }

    /** For a workload that passes this thread's call on to a thread of the application, which is then inside the call too. */
    public static Call handOver(Call call) {
        if (!CURRENT.isBound()) {
            return call;
        }
        Boundary boundary = CURRENT.get();
        return () -> boundary.makeOnBorrowedThread(call);
    }

    private void makeOnBorrowedThread(Call call) throws Exception {
        boolean isNew = BORROWED.add(Thread.currentThread());
        try {
            makeInside(call);
        } finally {
            if (isNew) {
                BORROWED.remove(Thread.currentThread());
            }
        }
    }

    private void makeInside(Call call) throws Exception {
        Boolean before = inside.get();
        inside.set(true);
        try {
            ScopedValue.where(CURRENT, this).call(() -> {
                call.make();
                return true;
            });
        } finally {
            if (before == null) {
                inside.remove();
            }
        }
    }

    /** The application's threads that are inside a {@linkplain #handOver call} now. They may be virtual, which the JVM does not list. */
    public static Stream<Thread> borrowedThreads() {
        return BORROWED.stream();
    }

    private static void restore(Thread thread, String name, int priority, @Nullable ClassLoader loader) {
        var unused = Thread.interrupted();
        try {
            if (!name.equals(thread.getName())) {
                thread.setName(name);
            }
            if (priority != thread.getPriority()) {
                thread.setPriority(priority);
            }
            if (loader != thread.getContextClassLoader()) {
                thread.setContextClassLoader(loader);
            }
        } catch (SecurityException e) {
            // The application's security manager forbids it; the thread stays as it is.
        }
    }

    /** True on a thread that is inside a call. It must not wait for anything that waits for this call. */
    public boolean isInside() {
        return inside.get() != null;
    }
}
