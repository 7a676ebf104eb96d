package io.muster.testkit.sim.node;

import io.muster.config.Settings;
import io.muster.controller.decide.Evidence;
import io.muster.controller.liveness.Dialled;
import io.muster.controller.liveness.SessionEnd;
import io.muster.controller.loop.DecisionMaker;
import io.muster.rpc.v1.ClusterStatus;
import io.muster.rpc.v1.ConnectionPath;
import io.muster.rpc.v1.LeasePromise;
import io.muster.rpc.v1.PromiseReport;
import io.muster.rpc.v1.SessionDown;
import io.muster.rpc.v1.SessionUp;
import io.muster.testkit.sim.quorum.QuorumBugs;
import io.muster.testkit.sim.work.WorkBugs;
import java.util.List;
import java.util.function.LongSupplier;

/**
 * Hooks with which a test adds a bug to the cluster, to check that the simulator finds it. By default there are no
 * bugs.
 */
public interface PlantedBugs extends QuorumBugs, WorkBugs {
    PlantedBugs NONE = new PlantedBugs() {};

    /**
     * The clock by which ownerships check their validity.
     *
     * @param wallMs the wall clock of the same node
     */
    default LongSupplier guardClock(LongSupplier clock, LongSupplier wallMs) {
        return clock;
    }

    /** Whether a broker without a data directory remembers the log in which it has held durable replicas. */
    default boolean remembersLog() {
        return true;
    }

    /** Changes the settings that a broker's agent gets, but not those that its application expects. */
    default Settings agentSettings(Settings declared) {
        return declared;
    }

    /** The clock of a controller. */
    default LongSupplier controllerClock(LongSupplier clock) {
        return clock;
    }

    /** Changes a message on its way from a broker to the controller. */
    default SessionUp up(SessionUp message) {
        return message;
    }

    /** Changes a message on its way from the controller to a broker. */
    default SessionDown down(SessionDown message) {
        return message;
    }

    /** Changes a promise on its way from a voter to a broker. */
    default LeasePromise promised(LeasePromise promise) {
        return promise;
    }

    /** Changes a report on its way from a follower to the controller. */
    default PromiseReport reported(PromiseReport report) {
        return report;
    }

    /** False lets a run continue with an uncovered lease, to show that the bug leads to two owners. */
    default boolean checksLeaseCoverage() {
        return true;
    }

    /** False lets a run continue with a wait that has no true reason, to show that a later check finds the bug too. */
    default boolean checksWaits() {
        return true;
    }

    /** A controller answers a request after the decision instead of after the commit. */
    default boolean acknowledgesBeforeCommit() {
        return false;
    }

    /** Changes what controllers decide. */
    default DecisionMaker maker() {
        return DecisionMaker.HONEST;
    }

    /** A voter forgets now and then to send a broker what has changed for it. */
    default boolean losesExcerpts() {
        return false;
    }

    /** An owner's clock stops while its machine sleeps. */
    default boolean leasesOutliveSleep() {
        return false;
    }

    /** A new process on a directory replaces the last one at once, even if that one still owns partitions. */
    default boolean sameDirectoryTakesOver() {
        return false;
    }

    /** A stopping broker closes its port and its session at its deadline, even if actions are still running. */
    default boolean closesPortBeforeTheLastGuard() {
        return false;
    }

    /** False ends the lease of a stopping broker after the release timeout, instead of the shutdown timeout. */
    default boolean stopWaitsForActions() {
        return true;
    }

    /** The close of a candidacy returns before the agent has ended the entry. */
    default boolean leavesLate(boolean isOwner) {
        return false;
    }

    /** An agent fails its replica in order to leave an election. */
    default boolean leavesByFailing() {
        return false;
    }

    /** A probe without a reply counts as refused. */
    default boolean silenceIsProof() {
        return false;
    }

    /** The result of comparing the socket addresses of a connection. */
    default ConnectionPath path(boolean isProxied) {
        return isProxied ? ConnectionPath.CONNECTION_INDIRECT : ConnectionPath.CONNECTION_DIRECT;
    }

    /** A controller asks no second voter to confirm a death. */
    default boolean skipsSecondVoter() {
        return false;
    }

    /** Changes how the end of a session is perceived. */
    default SessionEnd sessionEnd(SessionEnd how) {
        return how;
    }

    /** Changes how a controller interprets a probe for proof of death. */
    default Dialled knocked(Dialled met) {
        return met;
    }

    /**
     * Changes how a controller interprets the verification of an address.
     *
     * @param claimed the incarnations of all that advertise this address
     */
    default Dialled verified(Dialled met, List<String> claimed) {
        return met;
    }

    /** Changes the status that {@code muster health} judges. */
    default ClusterStatus status(ClusterStatus status) {
        return status;
    }

    /** Changes what {@code can-stop} knows about the brokers. */
    default Evidence evidence(Evidence observed) {
        return observed;
    }

    /** A broker dials only the voters of its config. */
    default boolean keepsFixedList() {
        return false;
    }
}
