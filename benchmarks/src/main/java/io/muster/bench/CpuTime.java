package io.muster.bench;

import io.muster.testkit.process.ManagedProcess;
import java.time.Duration;
import java.util.List;

/** The processor time that a process uses from now on. */
public record CpuTime(ProcessHandle process, Duration before) {
    private static final Duration IDLE = Duration.ofSeconds(10);

    private CpuTime(ProcessHandle process) {
        this(process, total(process));
    }

    public static CpuTime of(ManagedProcess node) {
        return new CpuTime(handle(node));
    }

    public static ProcessHandle handle(ManagedProcess node) {
        return node.process().orElseThrow().toHandle();
    }

    public double usedMs() {
        return (double) total(process).minus(before).toMillis();
    }

    /** The share of one core that each process uses in the next ten seconds. */
    public static List<Double> idlePercent(List<ProcessHandle> processes) throws InterruptedException {
        List<CpuTime> times = processes.stream().map(CpuTime::new).toList();
        Thread.sleep(IDLE);
        return times.stream().map(time -> 100 * time.usedMs() / IDLE.toMillis()).toList();
    }

    private static Duration total(ProcessHandle process) {
        return process.info().totalCpuDuration().orElseThrow();
    }
}
