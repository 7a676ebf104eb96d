package io.muster.it.kubernetes;

import java.io.IOException;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.TestMethodOrder;

/** Each test can run alone. Consecutive tests of one release share a cluster, which saves its start. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
class ManifestsIT {
    private @Nullable Lab lab;

    @Test
    @Tag("kubernetes-1")
    @Order(1)
    void scalingToFiveAndBackFailsNoRequest() throws Exception {
        play(Release.V1_34, Scene.SCALE);
    }

    @Test
    @Tag("kubernetes-1")
    @Order(2)
    void rolloutFailsNoRequest() throws Exception {
        play(Release.V1_34, Scene.ROLLOUT);
    }

    @Test
    @Tag("kubernetes-1")
    @Order(3)
    void brokenImageStopsAtOnePod() throws Exception {
        play(Release.V1_34, Scene.BROKEN_IMAGE);
    }

    @Test
    @Tag("kubernetes-2")
    @Order(4)
    void checkBeforeADeployFailsWhileAPodIsPending() throws Exception {
        play(Release.V1_34, Scene.PENDING_POD);
    }

    @Test
    @Tag("kubernetes-2")
    @Order(5)
    void drainEmptiesThePodsBeforeTheyStop() throws Exception {
        play(Release.V1_34, Scene.DRAIN);
    }

    @Test
    @Tag("kubernetes-2")
    @Order(6)
    void lostMajorityIsRecovered() throws Exception {
        play(Release.V1_34, Scene.LOST_MAJORITY);
    }

    @Test
    @Tag("kubernetes-1")
    @Order(7)
    void olderReleaseStopsABrokenImageToo() throws Exception {
        play(Release.V1_33, Scene.BROKEN_IMAGE);
    }

    @Test
    @Tag("kubernetes-2")
    @Order(8)
    void plainNodesScale() throws Exception {
        play(Release.V1_33, Scene.PLAIN_NODES);
    }

    private void play(Release release, Scene scene) throws Exception {
        if (lab == null || !lab.runs(release)) {
            closeLab();
            lab = new Lab(release, scene);
        }
        lab.play(scene);
    }

    @AfterAll
    void closeLab() throws IOException, InterruptedException {
        if (lab != null) {
            lab.close();
        }
    }
}
