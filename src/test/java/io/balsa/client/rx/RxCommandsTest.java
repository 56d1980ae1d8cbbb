package io.balsa.client.rx;

import static io.balsa.kit.Await.await;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.balsa.client.PutOptions;
import io.balsa.client.RefusedException;
import io.balsa.kit.TempMember;
import io.balsa.kit.TestMember;
import io.balsa.rxjava3.client.BalsaClient;
import io.balsa.rxjava3.client.JobHandle;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Tests the RxJava API's conditional put and commands for jobs, on each kind of client. */
class RxCommandsTest {
  @TempMember private static TestMember member;

  @ParameterizedTest
  @EnumSource
  void anExpiringKeyIsWrittenOnlyIfItIsMissing(ClientKind kind) {
    BalsaClient client = kind.connect(member);
    PutOptions options = new PutOptions().setIfExists(false).setTtlSeconds(3_600L);

    client.rxPut(kind.name(), "first", options).ignoreElement().blockingAwait();

    assertThatThrownBy(client.rxPut(kind.name(), "second", options)::blockingGet)
        .isInstanceOfSatisfying(
            RefusedException.class,
            refusal -> assertThat(refusal.kind()).isEqualTo("precondition-failed"));
    assertThat(await(member.client().get(kind.name())).leaseId()).isNotNull();
  }

  @ParameterizedTest
  @EnumSource
  void aJobIsPausedByItsNameAlone(ClientKind kind) {
    JobHandle job = kind.connect(member).job(kind.name());

    job.rxPause().blockingAwait();

    assertThat(job.rxIsPaused().blockingGet()).isTrue();
    assertThat(job.rxInfo().blockingGet().name()).isEqualTo(kind.name());
  }
}
