package io.muster.client;

import io.muster.rpc.v1.AdminServiceGrpc.AdminServiceBlockingStub;
import io.muster.rpc.v1.AppliedPlan;
import io.muster.rpc.v1.ChangeOptions;
import io.muster.rpc.v1.Supposition;

/** The changes that a forecast can suppose, as calls. Stateless. */
final class PlannedChange {
    private PlannedChange() {}

    /** False for what only happens to a cluster, such as the loss of a broker. */
    static boolean isChange(Supposition supposed) {
        return switch (supposed.getWhatCase()) {
            case OPERATION, CORDON, TRAITS, CREATION, ALTERATION, SETTINGS -> true;
            case LOST_BROKER, LOST_RACK, NEW_BROKER, WHAT_NOT_SET -> false;
        };
    }

    /**
     * Asks the controller for the change.
     *
     * @param options replace those that the change was planned with
     */
    static AppliedPlan make(Supposition change, AdminServiceBlockingStub stub, ChangeOptions options) {
        AppliedPlan.Builder applied = AppliedPlan.newBuilder();
        switch (change.getWhatCase()) {
            case OPERATION ->
                applied.setOperation(stub.startOperation(
                        change.getOperation().toBuilder().setOptions(options).build()));
            case CORDON ->
                applied.setChange(stub.setBrokerCordon(
                        change.getCordon().toBuilder().setOptions(options).build()));
            case TRAITS ->
                applied.setChange(stub.setBrokerTraits(
                        change.getTraits().toBuilder().setOptions(options).build()));
            case CREATION ->
                applied.setResource(stub.createResource(
                        change.getCreation().toBuilder().setOptions(options).build()));
            case ALTERATION ->
                applied.setResource(stub.alterResource(
                        change.getAlteration().toBuilder().setOptions(options).build()));
            case SETTINGS ->
                applied.setChange(stub.setSettings(
                        change.getSettings().toBuilder().setOptions(options).build()));
            case LOST_BROKER, LOST_RACK, NEW_BROKER, WHAT_NOT_SET ->
                throw new IllegalArgumentException("no change: " + change.getWhatCase());
        }
        return applied.build();
    }
}
