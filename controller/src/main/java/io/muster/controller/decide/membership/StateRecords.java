package io.muster.controller.decide.membership;

import io.muster.log.v1.BrokerState;
import io.muster.log.v1.BrokerStateRecord;
import io.muster.log.v1.Duty;
import io.muster.log.v1.Record;
import io.muster.metadata.image.broker.Broker;
import io.muster.metadata.image.broker.Losses;

/** Facts about the state of a broker. Stateless. */
final class StateRecords {
    private StateRecords() {}

    static Record of(Broker broker, BrokerState state, String reason) {
        return of(broker.id(), broker.epoch(), state, reason);
    }

    /** What does not change is left out. */
    static Record of(Broker broker, BrokerState state, String reason, Duty duty, Losses losses) {
        BrokerStateRecord.Builder record = of(broker, state, reason).getBrokerState().toBuilder();
        if (!losses.equals(broker.losses())) {
            record.setLosses(losses.toRecord());
        }
        if (duty != broker.duty()) {
            record.setDuty(duty);
        }
        return Record.newBuilder().setBrokerState(record).build();
    }

    static Record of(int id, long epoch, BrokerState state, String reason) {
        return Record.newBuilder()
                .setBrokerState(BrokerStateRecord.newBuilder()
                        .setBrokerId(id)
                        .setBrokerEpoch(epoch)
                        .setState(state)
                        .setReason(reason))
                .build();
    }
}
