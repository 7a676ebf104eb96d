package io.muster.cli.command.operation;

import io.muster.cli.command.Signals;
import io.muster.cli.output.ExitCodes;
import io.muster.cli.output.Json;
import io.muster.cli.output.Screen;
import io.muster.client.Answers;
import io.muster.client.MusterAdmin;
import io.muster.error.ErrorCode;
import io.muster.error.MusterException;
import io.muster.log.v1.OperationKind;
import io.muster.log.v1.OperationState;
import io.muster.metadata.image.Operations;
import io.muster.rpc.v1.ListOperationsRequest;
import io.muster.rpc.v1.OperationInfo;
import java.io.PrintWriter;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import picocli.CommandLine;

/**
 * Follows an operation until it has ended: a line that is written over on a terminal, a line every few seconds elsewhere, or one JSON
 * object on each line. Ctrl-C ends the watching, not the operation. Not thread-safe.
 */
final class OperationWatch {
    private static final long LOOK_MS = 300;
    private static final long LINE_NS = 5_000_000_000L;
    /** Consecutive failures to retry; enough to outlast an election. */
    private static final int FAILURES_MAX = 3;

    private static final int BAR = 24;

    private final MusterAdmin admin;
    private final PrintWriter out;
    private final PrintWriter err;
    private final boolean asJson;
    private final boolean isTerminal;

    /** Leaves the last column empty, because writing to it wraps the line on some terminals. */
    private final int width = Math.max(4, Integer.getInteger(Screen.COLUMNS, 80) - 1);

    private final CountDownLatch interrupted = new CountDownLatch(1);
    private String last = "";
    private long lastNs;

    /** @param command whose streams it prints to */
    OperationWatch(MusterAdmin admin, CommandLine command, boolean asJson) {
        this.admin = admin;
        this.out = command.getOut();
        this.err = command.getErr();
        this.asJson = asJson;
        this.isTerminal = Screen.of(out).isTerminal();
    }

    /** Returns the exit code: 0 if the operation reached its end, 1 if it was cancelled. */
    int follow(long id) throws InterruptedException {
        Signals.on("INT", interrupted::countDown);
        while (true) {
            OperationInfo now = ask(id);
            if (isOver(now)) {
                show(now, true);
                return now.getState() == OperationState.CANCELLED ? ExitCodes.FAILED : ExitCodes.OK;
            }
            show(now, false);
            if (interrupted.await(LOOK_MS, TimeUnit.MILLISECONDS)) {
                newLine();
                err.println("Operation " + id + " is still in progress. Watch it again with 'muster operations watch "
                        + id + "'.");
                err.flush();
                return ExitCodes.INTERRUPTED;
            }
        }
    }

    private OperationInfo ask(long id) throws InterruptedException {
        for (int failures = 0; ; failures++) {
            try {
                return Answers.await(admin.listOperations(
                                ListOperationsRequest.newBuilder().setId(id).build()))
                        .getOperations(0);
            } catch (MusterException e) {
                boolean mayPass = e.code() == ErrorCode.UNAVAILABLE || e.code() == ErrorCode.TIMED_OUT;
                if (!mayPass || failures == FAILURES_MAX) {
                    throw e;
                }
                Thread.sleep(LOOK_MS);
            }
        }
    }

    /** Maintenance counts as reached when nothing more can leave the broker; it lasts longer. */
    private static boolean isOver(OperationInfo operation) {
        return !Operations.isOpen(operation.getState())
                || (operation.getKind() == OperationKind.MAINTENANCE
                        && operation.getDone() + operation.getStaying() >= operation.getTotal());
    }

    private void show(OperationInfo operation, boolean isLast) {
        String text = asJson ? Json.compact(operation) : text(operation, isLast);
        boolean isDue = isTerminal && !asJson || isLast || System.nanoTime() - lastNs > LINE_NS;
        if (!isDue || text.equals(last)) {
            return;
        }
        lastNs = System.nanoTime();
        if (isTerminal && !asJson) {
            out.print("\r" + text + " ".repeat(Math.max(0, last.length() - text.length())));
        } else {
            out.println(text);
        }
        last = text;
        if (isLast) {
            newLine();
        }
        out.flush();
    }

    private void newLine() {
        if (isTerminal && !asJson && !last.isEmpty()) {
            out.println();
        }
    }

    private String text(OperationInfo operation, boolean isLast) {
        String moved = operation.getDone() + " of " + operation.getTotal() + " moved";
        if (!isLast) {
            String left = OperationTable.left(operation);
            boolean isPlanned = operation.getKind() == OperationKind.MAINTENANCE;
            String status = moved + (left.isEmpty() || isPlanned ? "" : ", about " + left + " left") + ". "
                    + operation.getWaitsFor() + ".";
            return isTerminal ? withBar(operation, status) : status;
        }
        String stays = operation.getStaying() == 0
                ? ""
                : " " + operation.getStaying() + " stay, because no other broker can lead them.";
        if (operation.getKind() == OperationKind.MAINTENANCE && operation.getState() == OperationState.RUNNING) {
            return moved + "." + stays + " Maintenance expires in " + OperationTable.left(operation)
                    + "; cancel it earlier with 'muster operations cancel " + operation.getId() + "'.";
        }
        return moved + "; operation " + operation.getId() + " is " + operation.getState() + "." + stays;
    }

    /** Truncated to one terminal line, because a wrapped line cannot be overwritten. */
    private String withBar(OperationInfo operation, String status) {
        int size = Math.min(BAR, width / 6);
        int full = operation.getDone() >= operation.getTotal()
                ? size
                : (int) ((long) size * operation.getDone() / operation.getTotal());
        String line = "[" + "#".repeat(full) + ".".repeat(size - full) + "] " + status;
        return line.length() <= width ? line : line.substring(0, width - 3) + "...";
    }
}
