package io.muster.client.feed;

/** A voter has the expected cluster id, but not the log that was followed so far. */
final class OtherLogException extends RuntimeException {
    OtherLogException(String voter) {
        super(voter + " has a different metadata log with the same cluster id: its voters were formatted again");
    }
}
