package io.balsa.client.recipe;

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
import io.balsa.client.link.HttpLink;
import io.balsa.client.link.Link;
import io.balsa.client.link.LinkCall;
import io.balsa.client.link.LinkCalls;
import io.balsa.client.link.OnceKey;
import io.balsa.kit.FaultyProxy;
import io.balsa.kit.TempMember;
import io.balsa.kit.TestMember;
import io.vertx.core.Future;
import java.util.List;
import org.junit.jupiter.api.Test;

/** A write that was applied is never reported as refused, even if its result is gone. */
class ForgottenAnswerTest {
  @TempMember(small = true)
  private static TestMember member;

  @Test
  void aResultTooLargeToRememberIsUnknownWhenItIsAskedForAgain() {
    BalsaClient client = member.client();
    await(client.put("job", "x".repeat(70_000)));
    OnceKey once = new OnceKey(await(client.lease(60)).id(), 1);
    LinkCall<TxnResult> take =
        LinkCalls.txn(new Txn().then(Operation.get("job")).then(Operation.delete("job")))
            .once(once);
    Link link =
        new HttpLink(member.vertx(), new BalsaClientOptions().setEndpoints(List.of(member.url())));
    await(link.send(take));

    assertThat(failure(link.send(take)))
        .isInstanceOfSatisfying(
            OutcomeUnknownException.class,
            unknown -> assertThat(unknown.kind()).isEqualTo(ErrorKinds.ANSWER_FORGOTTEN));
    await(link.close());
  }

  @Test
  void aSessionSaysSoAfterItsFirstAnswerWasLost() {
    await(member.client().put("next", "x".repeat(70_000)));
    FaultyProxy proxy = FaultyProxy.start(member.vertx(), member.port());
    BalsaClient client =
        BalsaClient.create(
            member.vertx(), new BalsaClientOptions().setEndpoints(List.of(proxy.url())));
    BalsaClient session = await(client.exactlyOnce(60));
    proxy.cutAfter(30_000);

    Future<TxnResult> take =
        session.txn(new Txn().then(Operation.get("next")).then(Operation.delete("next")));

    assertThat(failure(take)).isInstanceOf(OutcomeUnknownException.class);
    assertThat(await(member.client().get("next"))).isNull();
    await(client.close());
  }
}
