package io.balsa.client.recipe;

import static io.balsa.kit.Await.await;
import static io.balsa.kit.Await.failure;
import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.client.BalsaClient;
import io.balsa.client.BalsaException;
import io.balsa.client.BalsaLock;
import io.balsa.client.DeleteOptions;
import io.balsa.client.LockOptions;
import io.balsa.client.Operation;
import io.balsa.client.PutOptions;
import io.balsa.client.RangeOptions;
import io.balsa.client.RefusedException;
import io.balsa.client.Txn;
import io.balsa.client.WatchOptions;
import io.balsa.client.faulty.FaultyLink;
import io.balsa.client.faulty.MemberLinks;
import io.balsa.kit.OnEachThreadingModel;
import io.balsa.kit.TempMember;
import io.balsa.kit.TestVerticle;
import io.vertx.core.Context;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.ThreadingModel;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import java.util.List;
import java.util.function.Supplier;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;

class StandardClientTest {
  @TempMember(small = true)
  private static MemberLinks member;

  private static Txn write(String key) {
    return new Txn().then(Operation.put(key, Buffer.buffer("1")));
  }

  @Test
  void readsWhatItWrote() throws Exception {
    BalsaClient client = member.client();
    for (BalsaClient each : List.of(client, await(client.exactlyOnce(10)))) {
      assertThat(await(each.put("a/1", Buffer.buffer("1"))).version()).isEqualTo(1);
      assertThat(await(each.txn(write("a/2"))).succeeded()).isTrue();
      assertThat(await(each.get("a/1")).text()).isEqualTo("1");
      assertThat(await(each.range(new RangeOptions().setPrefix(Buffer.buffer("a/")))).count())
          .isEqualTo(2);
      PutOptions absent = new PutOptions().setIfExists(false);
      assertThat(((RefusedException) failure(each.put("a/1", Buffer.buffer(), absent))).kind())
          .isEqualTo("precondition-failed");
      assertThat(await(each.delete("a/1")).deleted()).isEqualTo(1);
      assertThat(await(each.deletePrefix(Buffer.buffer("a/"))).deleted()).isEqualTo(1);
      assertThat(await(each.get("a/1"))).isNull();
    }
    await(client.close());
  }

  @ParameterizedTest
  @OnEachThreadingModel
  void answersOnTheContextOfTheCaller(ThreadingModel model) throws Exception {
    BalsaClient client = member.client();
    BalsaClient session = await(client.exactlyOnce(10));
    List<Supplier<Future<?>>> requests =
        List.of(
            () -> client.put("context", Buffer.buffer()),
            () -> session.put("context", Buffer.buffer()),
            () -> client.lease(10),
            () -> client.lease(10).compose(lease -> lease.revoke()),
            () -> client.lock("context").compose(lock -> lock.unlock()),
            () -> client.election("context").campaign(Buffer.buffer()),
            () -> client.election("context").leader(),
            () -> client.counter("context").increment(),
            () -> session.counter("context").compareAndSet(1, 2),
            () -> client.latch("context").await(),
            () -> client.watch(new WatchOptions()),
            () -> client.exactlyOnce(10),
            client::close,
            () -> client.get("closed").otherwiseEmpty());
    Context context = TestVerticle.deploy(member.vertx, model).context();
    for (Supplier<Future<?>> request : requests) {
      Promise<Context> answered = Promise.promise();
      context.runOnContext(
          none ->
              request
                  .get()
                  .onComplete(
                      answer -> {
                        if (answer.failed()) {
                          answered.fail(answer.cause());
                        } else {
                          answered.complete(Vertx.currentContext());
                        }
                      }));
      assertThat(await(answered.future())).isSameAs(context);
    }
  }

  @Test
  void refusesEverythingOnceItIsClosed() throws Exception {
    BalsaClient client = member.client();
    BalsaClient session = await(client.exactlyOnce(10));
    await(client.close());
    await(client.close());

    for (BalsaClient each : List.of(client, session)) {
      for (Future<?> refused :
          List.of(
              each.put("k", Buffer.buffer()),
              each.get("k"),
              each.delete("k", new DeleteOptions()),
              each.deletePrefix(Buffer.buffer("k")),
              each.range(new RangeOptions()),
              each.txn(write("k")),
              each.watch(new WatchOptions()),
              each.watch(new WatchOptions().setFrom(1)),
              each.lease(1),
              each.exactlyOnce(1),
              each.lock("k"),
              each.election("k").campaign(Buffer.buffer()),
              each.election("k").leader(),
              each.counter("k").get(),
              each.counter("k").increment(),
              each.latch("k").trySet(1),
              each.latch("k").await())) {
        assertThat(((RefusedException) failure(refused)).kind()).isEqualTo("client-closed");
      }
    }
  }

  @Test
  void doesNotWaitForAClusterThatDoesNotAnswerWhenItIsClosed() throws Exception {
    FaultyLink link = member.faultyLink();
    BalsaClient client = member.client(link);
    await(client.lock("silent"));
    await(client.exactlyOnce(1_000));
    await(client.exactlyOnce(1_000));
    BalsaClient session = await(client.exactlyOnce(1_000));
    link.allWrites(FaultyLink.Fault.NOT_SENT);

    await(session.close());
    await(client.close());

    assertThat(link.memory().leases()).hasSize(4); // They end with their time to live.
  }

  @Test
  void aFailureNamesTheCallOfBlockingCodeAndCostsAnEventLoopNoStack() throws Exception {
    BalsaClient client = member.client();
    PutOptions present = new PutOptions().setIfExists(true);
    await(client.lock("taken"));

    for (Future<?> refused :
        List.of(
            client.put("missing", "", present),
            client.lock("taken", new LockOptions().setWaitMillis(1)),
            client.lease(0),
            client.watch(new WatchOptions().setFrom(-1)),
            client.latch("stack").trySet(0))) {
      assertThat(failure(refused))
          .isInstanceOf(RefusedException.class)
          .hasStackTraceContaining("StandardClientTest.aFailureNamesTheCallOfBlockingCode");
    }

    Future<?> onLoop = member.vertx.timer(1).compose(none -> client.put("missing", "", present));
    assertThat(failure(onLoop).getStackTrace()).isEmpty();
    await(client.close());
  }

  @Test
  void theKeyOfALockNamesItsHolder() throws Exception {
    BalsaClient client = member.client();
    LockOptions named = new LockOptions(new LockOptions().setHolder("nightly job").toJson());

    BalsaLock plain = await(client.lock("plain"));
    BalsaLock other = await(client.lock("named", named));

    assertThat(await(client.get(plain.key())).text())
        .matches("\\S+ pid " + ProcessHandle.current().pid());
    assertThat(await(client.get(other.key())).text()).isEqualTo("nightly job");
    await(client.close());
  }

  @Test
  void aLockWithoutAHolderExcludesOneWithAHolder() throws Exception {
    BalsaClient client = member.client();
    String lease = await(client.lease(60)).id(); // As earlier releases and etcd's clients lock.
    await(client.put("balsa/lock/old/" + lease, "", new PutOptions().setLeaseId(lease)));

    Throwable failure = failure(client.lock("old", new LockOptions().setWaitMillis(200)));

    assertThat(((BalsaException) failure).kind()).isEqualTo("lock-timeout");
    await(client.close());
  }
}
