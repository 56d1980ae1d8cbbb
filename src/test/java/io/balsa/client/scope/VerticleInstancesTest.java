package io.balsa.client.scope;

import static io.balsa.kit.Await.await;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.balsa.kit.LogLines;
import io.balsa.kit.TempMember;
import io.balsa.kit.TestMember;
import io.vertx.core.Deployable;
import io.vertx.core.DeploymentOptions;
import io.vertx.core.Future;
import io.vertx.core.VerticleBase;
import java.time.Duration;
import org.junit.jupiter.api.Test;

/** The instances of one verticle may all schedule the same job, but each only once. */
class VerticleInstancesTest {
  private static final long DAY = Duration.ofDays(1).toMillis();

  @TempMember private static TestMember member;

  private static void deploy(String job, int instances, int schedulesPerInstance) {
    await(
        member
            .vertx()
            .deployVerticle(
                () -> scheduling(job, schedulesPerInstance),
                new DeploymentOptions().setInstances(instances)));
  }

  private static Deployable scheduling(String job, int schedules) {
    return new VerticleBase() {
      @Override
      public Future<?> start() {
        for (int i = 0; i < schedules; i++) {
          member.client().job(job, DAY).schedule(run -> Future.succeededFuture());
        }
        return member.client().jobs(); // The client handles this call after the schedules.
      }
    };
  }

  @Test
  void anInstanceThatRepeatsTheNameIsNotDeployed() {
    assertThatThrownBy(() -> deploy("twice", 1, 2))
        .hasStackTraceContaining("job 'twice' is already scheduled");
  }

  @Test
  void onlyOtherCodeThatRepeatsTheNameIsLogged() {
    try (LogLines log = LogLines.of(ScheduledJobs.class.getPackage())) {
      deploy("instances", 4, 1);
      deploy("deployments", 1, 1);
      deploy("deployments", 1, 1);

      assertThat(log.count("WARN", "already schedules", "job=instances")).isZero();
      assertThat(log.count("WARN", "already schedules", "job=deployments")).isOne();
    }
  }
}
