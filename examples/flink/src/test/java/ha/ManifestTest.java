package ha;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.muster.agent.NotOwnerException;
import io.muster.agent.Ownership;
import io.muster.testkit.FakeOwnership;
import java.io.File;
import java.io.IOException;
import java.lang.reflect.Proxy;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.apache.flink.core.fs.Path;
import org.apache.flink.runtime.persistence.PossibleInconsistentStateException;
import org.apache.flink.runtime.persistence.StateHandleStore.AlreadyExistException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The manifest, through the stores that Flink uses. */
class ManifestTest {
    private final FakeOwnership first = FakeOwnership.of(Election.RESOURCE, 0, 1);
    private final File directory;

    ManifestTest(@TempDir File directory) {
        this.directory = directory;
    }

    private Manifest open(Ownership ownership) throws IOException {
        return new Manifest(ownership, Path.fromLocalFile(directory));
    }

    private Handles<String> handles(Ownership ownership) throws IOException {
        return new Handles<>(open(ownership), "plan/");
    }

    private Ownership successor() {
        first.end();
        return FakeOwnership.of(Election.RESOURCE, 0, 2)
                .withCheckpoint(first.checkpoint().orElseThrow());
    }

    private Ownership withFailingSaves() {
        return (Ownership) Proxy.newProxyInstance(
                getClass().getClassLoader(),
                new Class<?>[] {Ownership.class},
                (proxy, method, arguments) -> method.getName().equals("saveCheckpoint")
                        ? CompletableFuture.failedStage(new IOException("no reply"))
                        : method.invoke(first, arguments));
    }

    private List<String> kindsOfFiles() {
        return Stream.of(Objects.requireNonNull(directory.list()))
                .map(name -> name.split("-", 2)[0])
                .sorted()
                .toList();
    }

    @Test
    void theSuccessorReadsTheLastVersionAndNoOtherFileIsLeft() throws Exception {
        Handles<String> handles = handles(first);
        handles.addAndLock("/a", "removed");
        handles.addAndLock("/b", "old");
        handles.replace("/b", handles.exists("/b"), "new");
        handles.releaseAndTryRemove("/a");
        assertThrows(AlreadyExistException.class, () -> handles.addAndLock("/b", "refused"));

        Handles<String> next = handles(successor());
        assertEquals(List.of("b"), next.getAllHandles());
        assertEquals("new", next.getAndLock("b").retrieveState());
        assertEquals(List.of("manifest", "state"), kindsOfFiles());
    }

    @Test
    void aCheckpointSubsumesTheOldestInTheSameCommit() throws Exception {
        Handles<String> checkpoints = new Handles<>(open(first), "plan/", 2);
        for (String name : List.of("/08", "/09", "/10")) {
            checkpoints.addAndLock(name, "state");
        }
        byte[] committed = first.checkpoint().orElseThrow();

        assertTrue(checkpoints.releaseAndTryRemove("/08"));

        assertArrayEquals(committed, first.checkpoint().orElseThrow());
        assertEquals(List.of("09", "10"), handles(successor()).getAllHandles());
        assertEquals(List.of("manifest", "state", "state"), kindsOfFiles());
    }

    @Test
    void aRepeatedRemovalDoesNotSucceedWithoutACommit() throws Exception {
        handles(first).addAndLock("a", "committed");
        Handles<String> failing = handles(withFailingSaves());

        assertThrows(PossibleInconsistentStateException.class, () -> failing.releaseAndTryRemove("a"));
        assertThrows(PossibleInconsistentStateException.class, () -> failing.releaseAndTryRemove("a"));

        assertEquals("committed", handles(successor()).getAndLock("a").retrieveState());
    }

    @Test
    void aFormerOwnerChangesNothing() throws Exception {
        Handles<String> former = handles(first);
        former.addAndLock("a", "kept");
        Ownership next = successor();

        assertThrows(NotOwnerException.class, () -> former.releaseAndTryRemove("a"));
        assertThrows(NotOwnerException.class, () -> former.addAndLock("b", "late"));

        assertEquals("kept", handles(next).getAndLock("a").retrieveState());
        assertEquals(List.of("manifest", "state"), kindsOfFiles());
    }

    @Test
    void aSaveWithAnUnknownOutcomeKeepsTheFilesOfBothVersions() throws Exception {
        handles(first).addAndLock("a", "committed");
        Handles<String> failing = new Handles<>(open(withFailingSaves()), "plan/", 1);

        assertThrows(PossibleInconsistentStateException.class, () -> failing.addAndLock("b", "unknown"));

        assertEquals(List.of("manifest", "manifest", "state", "state"), kindsOfFiles());
    }

    @Test
    void theSuccessorContinuesTheCounter() throws Exception {
        Counter counter = new Counter(open(first), "counter");
        assertEquals(1, counter.getAndIncrement());
        counter.setCount(40);
        assertEquals(40, counter.getAndIncrement());

        assertEquals(41, new Counter(open(successor()), "counter").get());
    }

    @Test
    void anEmptyManifestNeedsNoFile() throws Exception {
        Manifest manifest = open(first);
        new Counter(manifest, "counter").getAndIncrement();
        manifest.removeAll("");

        assertEquals(List.of(), kindsOfFiles());
        assertEquals(List.of(), open(successor()).names(""));
    }

    @Test
    void aMissingFileIsAnErrorAndNotAnEmptyCluster() throws Exception {
        handles(first).addAndLock("a", "on another disk");
        Path unshared = Path.fromLocalFile(new File(directory, "elsewhere"));

        IOException error = assertThrows(IOException.class, () -> new Manifest(successor(), unshared));

        assertTrue(String.valueOf(error.getMessage()).contains("must share high-availability.storageDir"));
    }
}
