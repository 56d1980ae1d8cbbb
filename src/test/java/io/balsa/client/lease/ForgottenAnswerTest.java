package io.balsa.client.lease;

import static io.balsa.kit.Await.await;
import static io.balsa.kit.Await.failure;
import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.client.BalsaClient;
import io.balsa.client.BalsaClientOptions;
import io.balsa.client.ErrorKinds;
import io.balsa.client.Operation;
import io.balsa.client.OutcomeUnknownException;
import io.balsa.client.Txn;
import io.balsa.client.TxnResult;
import io.balsa.kit.FaultyProxy;
import io.balsa.kit.TempMember;
import io.balsa.kit.TestMember;
import io.vertx.core.Future;
import java.util.List;
import org.junit.jupiter.api.Test;

/**
 * Tests that an applied write is never reported as refused over HTTP, even if the cluster has
 * forgotten its result.
 */
class ForgottenAnswerTest {
  @TempMember(small = true)
  private static TestMember member;

  @Test
  void aResultTooLargeToRememberIsUnknownAfterItsResponseWasCut() {
    await(member.client().put("next", "x".repeat(70_000)));
    FaultyProxy proxy = FaultyProxy.start(member.vertx(), member.port());
    BalsaClient client =
        BalsaClient.create(
            member.vertx(), new BalsaClientOptions().setEndpoints(List.of(proxy.url())));
    BalsaClient session = await(client.exactlyOnce(60));
    proxy.cutAfter(30_000);

    Future<TxnResult> take =
        session.txn(new Txn().then(Operation.get("next")).then(Operation.delete("next")));

    assertThat(failure(take))
        .isInstanceOfSatisfying(
            OutcomeUnknownException.class,
            unknown -> assertThat(unknown.kind()).isEqualTo(ErrorKinds.ANSWER_FORGOTTEN));
    assertThat(await(member.client().get("next"))).isNull();
    await(client.close());
  }
}
