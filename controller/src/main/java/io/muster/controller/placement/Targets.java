package io.muster.controller.placement;

import io.muster.controller.placement.count.FairShares;
import io.muster.controller.placement.count.StableHash;
import io.muster.controller.placement.rules.BrokerIndex;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;

/**
 * Whole numbers from fair shares: everybody gets the floor of its share, and what is left over goes, one each, to those that
 * would be least loaded by it over all resources.
 */
final class Targets {
    private final long seed;
    /** Replicas of each rack. */
    final int[] ofRack;
    /** Replicas of each broker. */
    final int[] ofBroker;

    Targets(BrokerIndex brokers, FairShares fairShares, int total, long seed) {
        this.seed = seed;
        this.ofRack = new int[brokers.rackCount()];
        this.ofBroker = new int[brokers.size()];
        double[] rackLoad = new double[ofRack.length];
        double[] rackCapacity = new double[ofRack.length];
        List<List<Integer>> members = new ArrayList<>();
        double[] rackShare = new double[ofRack.length];
        for (int r = 0; r < ofRack.length; r++) {
            members.add(new ArrayList<>());
            rackShare[r] = fairShares.ofRack(r);
        }
        double[] share = new double[ofBroker.length];
        double[] load = new double[ofBroker.length];
        for (int b = 0; b < ofBroker.length; b++) {
            if (fairShares.isCounted(b)) {
                members.get(brokers.rack(b)).add(b);
                share[b] = fairShares.of(b);
                load[b] = brokers.loadWithOneMore(b);
                rackLoad[brokers.rack(b)] += brokers.replicas(b);
                rackCapacity[brokers.rack(b)] += brokers.capacity(b);
            }
        }
        List<Integer> racks = new ArrayList<>();
        for (int r = 0; r < ofRack.length; r++) {
            if (!members.get(r).isEmpty()) {
                racks.add(r);
                rackLoad[r] = (rackLoad[r] + 1) / rackCapacity[r];
            }
        }
        round(racks, rackShare, total, rackLoad, ofRack);
        for (int rack : racks) {
            round(members.get(rack), share, ofRack[rack], load, ofBroker);
        }
    }

    private void round(List<Integer> who, double[] share, int total, double[] load, int[] target) {
        int left = total;
        List<Integer> fractional = new ArrayList<>();
        for (int i : who) {
            target[i] = FairShares.floorOf(share[i]);
            left -= target[i];
            if (FairShares.ceilOf(share[i]) > target[i]) {
                fractional.add(i);
            }
        }
        fractional.sort(
                Comparator.<Integer>comparingDouble(i -> load[i]).thenComparingLong(i -> StableHash.mix(seed, i)));
        for (int i = 0; i < left && i < fractional.size(); i++) {
            target[fractional.get(i)]++;
        }
    }
}
