package io.muster.camel;

import io.muster.Muster;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;
import org.apache.camel.CamelContext;
import org.apache.camel.cluster.CamelClusterView;
import org.apache.camel.spi.RoutePolicyFactory;
import org.apache.camel.support.cluster.AbstractCamelClusterService;

/**
 * Camel's cluster service for {@code master:} endpoints and {@code ClusteredRoutePolicy}. Each namespace is an
 * {@linkplain Muster#enter election}, and each exchange of its routes is a guarded action. In Spring Boot it configures itself. Otherwise, add it
 * before the routes:
 *
 * <pre>{@code
 * camel.addService(new MusterClusterService(muster));
 * }</pre>
 *
 * <p>It serves one {@code CamelContext}, and does not close the member. Thread-safe.
 *
 * @since 0.7.0
 */
public final class MusterClusterService extends AbstractCamelClusterService<CamelClusterView> {
    private final Supplier<Muster> member;
    private final Map<String, ElectionView> views = new ConcurrentHashMap<>();
    private final RoutePolicyFactory guards = (_, _, _) -> new ExchangeGuard(views::get);

    /** A service that enters the elections with this member. */
    public MusterClusterService(Muster member) {
        this(supplierOf(Objects.requireNonNull(member, "the member")));
    }

    /** @param member asked when the service starts */
    MusterClusterService(Supplier<Muster> member) {
        super("muster");
        this.member = member;
    }

    private static Supplier<Muster> supplierOf(Muster member) {
        return () -> member;
    }

    @Override
    public void setCamelContext(CamelContext context) {
        super.setCamelContext(context);
        if (!context.getRoutePolicyFactories().contains(guards)) {
            context.addRoutePolicyFactory(guards);
        }
    }

    /** The node may be a voter, so it joins even without a namespace. */
    @Override
    protected void doStart() throws Exception {
        var _ = member.get();
        super.doStart();
    }

    @Override
    protected CamelClusterView createView(String namespace) {
        ElectionView view = new ElectionView(this, namespace, member);
        views.put(namespace, view);
        return view;
    }
}
