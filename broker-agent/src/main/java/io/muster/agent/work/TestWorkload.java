package io.muster.agent.work;

import io.muster.agent.Workload;

/** A workload of the testkit. It has no data that outlives the test, so it needs no list of stored partitions. */
public interface TestWorkload extends Workload {}
