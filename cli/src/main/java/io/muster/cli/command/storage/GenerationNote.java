package io.muster.cli.command.storage;

import io.muster.metadata.image.Generation;
import io.muster.metadata.storage.DurableFiles;
import io.muster.text.SavedText;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.charset.StandardCharsets;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;

/**
 * A file beside a cluster's backups that holds the newest generation of that cluster. It outlives the nodes' disks, so it orders two
 * restores that know nothing else of each other. All backups of one cluster in one directory share it. It is hidden, so that
 * scripts do not take it for a backup.
 *
 * @param file where it is
 */
record GenerationNote(Path file) {
    static GenerationNote beside(Path backup, String clusterId) {
        return new GenerationNote(backup.toAbsolutePath().resolveSibling(".muster-" + clusterId + ".generation"));
    }

    /** The generation in the file; the first one if there is no file. */
    long read() throws IOException {
        String text;
        try {
            text = SavedText.decode(SavedText.bytes(file)).strip();
        } catch (NoSuchFileException e) {
            return Generation.FIRST;
        }
        if (!text.matches("\\d{1,18}") || !Generation.isValid(Long.parseLong(text))) {
            throw new IOException("it does not contain a generation number");
        }
        return Long.parseLong(text);
    }

    /**
     * Records the generation, unless the file holds a newer one. The file is rewritten either way, so that a job that deletes old files
     * keeps it. A file that cannot be read is left unchanged.
     */
    private void raise(long generation) throws IOException {
        long newest = Math.max(generation, read());
        if (newest != Generation.FIRST) {
            DurableFiles.write(file, (newest + "\n").getBytes(StandardCharsets.ISO_8859_1));
        }
    }

    /** Like {@link #raise}; prints a warning if that fails, as it does on a read-only volume. */
    void raiseOrWarn(long generation, PrintWriter err) {
        try {
            raise(generation);
        } catch (IOException e) {
            err.println("Warning: generation " + generation + " could not be recorded in " + file + " (" + e
                    + "). Keep this number: a later restore needs '--after-generation " + generation
                    + "' to issue higher epochs.");
            err.flush();
        }
    }
}
