package io.muster.camel;

import io.muster.Candidacy;
import io.muster.Muster;
import io.muster.agent.NotOwnerException;
import io.muster.agent.Ownership;
import io.muster.agent.Workload;
import io.muster.members.MembershipChange;
import io.muster.routes.Leader;
import io.muster.routes.RoutesWatch;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Supplier;
import org.apache.camel.Route;
import org.apache.camel.cluster.CamelClusterEventListener;
import org.apache.camel.cluster.CamelClusterMember;
import org.apache.camel.cluster.CamelClusterService;
import org.apache.camel.spi.ShutdownStrategy;
import org.apache.camel.support.cluster.AbstractCamelClusterView;
import org.jspecify.annotations.Nullable;

/** One namespace. Its members are all live nodes, whether or not they have entered its election. Thread-safe. */
final class ElectionView extends AbstractCamelClusterView implements Workload {
    private static final long POLL_MS = 10;
    private static final Duration STOP_OF_CONSUMER = Duration.ofSeconds(1);

    /** A suspension ends with its grace period. */
    private static final Duration SUSPENSION_MAX = Duration.ofDays(1);

    private final Supplier<Muster> member;
    private final MasterExchanges masters = new MasterExchanges();
    private final Set<Route> routes = ConcurrentHashMap.newKeySet();
    private final AtomicBoolean isRepeatingLoss = new AtomicBoolean();
    private final AtomicBoolean hasMemberListener = new AtomicBoolean();
    private volatile @Nullable Candidacy candidacy;
    private volatile @Nullable RoutesWatch members;

    /** The last one. It still admits exchanges while the consumers stop for a hand-over. */
    private volatile @Nullable Ownership ownership;

    private volatile boolean wantsConsumers;

    ElectionView(CamelClusterService service, String namespace, Supplier<Muster> member) {
        super(service, namespace);
        this.member = member;
    }

    @Override
    protected void doStart() {
        candidacy = member.get().enter(getNamespace(), this);
    }

    @Override
    protected void doStop() {
        Optional.ofNullable(candidacy).ifPresent(Candidacy::close);
    }

    @Override
    protected void doShutdown() {
        Optional.ofNullable(members).ifPresent(RoutesWatch::close);
    }

    // ---- the election

    @Override
    public void lead(Ownership granted) {
        ownership = granted;
        wantsConsumers = true;
        fireChange();
    }

    /** Stops the consumers while exchanges are still admitted, because some consumers do not deliver a failed one again. */
    @Override
    public void beforeRelease(Ownership ending, Duration timeLeft) throws InterruptedException {
        long deadlineNs = System.nanoTime() + timeLeft.toNanos();
        if (!masters.drain(timeLeft)) {
            return;
        }
        stopConsumers();
        while (routes.stream().anyMatch(ClusteredRoutes::awaitsStop) && System.nanoTime() - deadlineNs < 0) {
            Thread.sleep(POLL_MS);
        }
    }

    @Override
    public void release(Ownership ended, Duration timeLeft) throws InterruptedException {
        try {
            if (wantsConsumers && masters.isDraining()) {
                ShutdownStrategy patience = getCamelContext().getShutdownStrategy();
                masters.drain(Duration.of(
                        patience.getTimeout(), patience.getTimeUnit().toChronoUnit()));
            }
        } finally {
            stopConsumers();
        }
    }

    private void stopConsumers() {
        wantsConsumers = false;
        masters.stopBegins();
        fireChange();
    }

    /** A listener that asked during the suspension has stopped its routes. */
    @Override
    public void leaseResumed() {
        fireChange();
    }

    private void fireChange() {
        fireLeadershipChangedEvent(leads() ? getLocalMember() : null);
    }

    private boolean leads() {
        Ownership owned = ownership;
        return wantsConsumers && owned != null && owned.isValid();
    }

    // ---- the routes

    MasterExchanges masters() {
        return masters;
    }

    Set<Route> routes() {
        return routes;
    }

    /**
     * Begins the guarded action of an exchange, after any suspension.
     *
     * @return empty if this node does not own the namespace
     */
    Optional<Ownership.Hold> admit() {
        Ownership owned = ownership;
        try {
            if (owned != null && owned.awaitValid(SUSPENSION_MAX)) {
                Ownership.Hold hold = owned.hold();
                return Optional.of(() -> {
                    hold.close();
                    if (!owned.isValid() && !owned.isSuspended()) {
                        holdConsumerBack();
                    }
                });
            }
        } catch (NotOwnerException e) {
            return admit();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
        holdConsumerBack();
        return Optional.empty();
    }

    /** Until it is stopped, a consumer would fail the rest of its batch, and may move those files aside. */
    private void holdConsumerBack() {
        repeatLoss();
        try {
            Thread.sleep(STOP_OF_CONSUMER);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    /** A {@code master:} endpoint starts its consumer after a delay, and misses a loss in between. The event waits for the caller's exchange. */
    private void repeatLoss() {
        if (!isRepeatingLoss.getAndSet(true)) {
            Thread.ofVirtual().name("muster-camel").start(() -> {
                try {
                    fireChange();
                } finally {
                    isRepeatingLoss.set(false);
                }
            });
        }
    }

    /** Camel reports a failed stop in the same way, which is of no account. */
    void failedToStart(String problem) {
        Ownership owned = ownership;
        if (wantsConsumers && owned != null) {
            owned.giveUp("a route failed to start: " + problem);
        }
    }

    // ---- the members

    @Override
    public void addEventListener(CamelClusterEventListener listener) {
        if (listener instanceof CamelClusterEventListener.Membership && !hasMemberListener.getAndSet(true)) {
            members = member.get().membership().watch(this::membersChanged);
        }
        super.addEventListener(listener);
    }

    private void membersChanged(MembershipChange change) {
        change.events().forEach(event -> {
            switch (event.kind()) {
                case JOINED ->
                    fireMemberAddedEvent(new Node(this, event.member().nodeId()));
                case LEFT, LOST ->
                    fireMemberRemovedEvent(new Node(this, event.member().nodeId()));
                case UPDATED -> {}
            }
        });
    }

    @Override
    public Optional<CamelClusterMember> getLeader() {
        return leads() ? Optional.of(getLocalMember()) : otherLeader().map(id -> new Node(this, id));
    }

    /** Camel asks while it starts each route, so this does not wait for a quorum. */
    private Optional<Integer> otherLeader() {
        Muster muster = member.get();
        try {
            return muster.awaitOffset(0, Duration.ZERO)
                    ? muster.leaderOf(getNamespace(), 0).map(Leader::nodeId).filter(id -> id != muster.nodeId())
                    : Optional.empty();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return Optional.empty();
        }
    }

    @Override
    public CamelClusterMember getLocalMember() {
        return new Node(this, member.get().nodeId());
    }

    @Override
    public List<CamelClusterMember> getMembers() {
        return member.get().membership().members().stream()
                .<CamelClusterMember>map(live -> new Node(this, live.nodeId()))
                .toList();
    }

    private record Node(ElectionView view, int nodeId) implements CamelClusterMember {
        @Override
        public String getId() {
            return Integer.toString(nodeId);
        }

        @Override
        public boolean isLocal() {
            return nodeId == view.member.get().nodeId();
        }

        @Override
        public boolean isLeader() {
            return isLocal() ? view.leads() : view.otherLeader().equals(Optional.of(nodeId));
        }
    }
}
