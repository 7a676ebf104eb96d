package io.muster.testkit.sim.work;

/** The copies of one durable or replicated partition on the brokers' disks. */
interface StoredPartition {

    /** True if there is an acknowledged write that must not be lost. */
    boolean isWritten();

    /** True if the broker's application sees a file of it. */
    boolean hasCopy(int broker);

    /** True if that file is not empty. */
    boolean hasData(int broker);

    /** The file still exists, but the application does not see it. */
    void hide(int broker);

    boolean isHidden(int broker);

    /** A hidden file returns, unless the application has copied data in its place: then the operator keeps the newer one. */
    void show(int broker);

    /** Copies the broker's file, and returns the action that puts the copy in its place. Needs {@link #hasCopy}. */
    Runnable backUp(int broker);

    /** An operator deletes the file, hidden or not. */
    void erase(int broker);
}
