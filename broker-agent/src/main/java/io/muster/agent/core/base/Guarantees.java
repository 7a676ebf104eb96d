package io.muster.agent.core.base;

import io.muster.log.v1.FailurePolicy;
import io.muster.log.v1.OwnershipMode;
import io.muster.log.v1.StateKind;
import java.util.ArrayList;
import java.util.List;

/** What a resource promises its application, and what cannot change while it exists. */
public record Guarantees(boolean isDurable, boolean isReplicated, boolean isLeased) {
    public static Guarantees of(StateKind state, OwnershipMode ownership, FailurePolicy failures) {
        return new Guarantees(
                state == StateKind.STATE_DURABLE, failures.getReplicated(), ownership != OwnershipMode.TOKEN_FENCED);
    }

    /** How these fall short of the declared ones, such as "stateless instead of durable"; empty if they do not. */
    public String shortfall(Guarantees declared) {
        List<String> differences = new ArrayList<>();
        if ((declared.isDurable && !isDurable) || (declared.isReplicated && !isReplicated)) {
            differences.add(state() + " instead of " + declared.state());
        }
        if (declared.isLeased && !isLeased) {
            differences.add("token-fenced instead of leased");
        }
        return String.join(" and ", differences);
    }

    private String state() {
        return isReplicated ? "replicated" : isDurable ? "durable" : "stateless";
    }
}
