package io.balsa.clustering;

import static io.balsa.kit.Await.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.client.BalsaClient;
import io.balsa.client.Txn;
import io.balsa.client.TxnResult;
import io.balsa.client.core.ClientErrors;
import io.balsa.client.spi.InternalClient;
import io.balsa.kit.TempMember;
import io.balsa.kit.TestMember;
import io.vertx.core.Future;
import io.vertx.core.buffer.Buffer;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class LeasedKeysTest {
  @TempMember(small = true)
  private TestMember member;

  private final PrivateLoop loop = new PrivateLoop();
  private final List<Txn> sent = new CopyOnWriteArrayList<>();
  private final AtomicInteger toLose = new AtomicInteger();
  private LeasedKeys keys;

  @BeforeEach
  void start() {
    await(loop.start());
    InternalClient client =
        (InternalClient) BalsaClient.create(loop.vertx(), TestNodes.clientOf(member.url()));
    Function<Txn, Future<TxnResult>> lossy =
        txn -> {
          sent.add(txn);
          return toLose.getAndDecrement() > 0
              ? Future.failedFuture(ClientErrors.unanswered("lost"))
              : client.txn(txn);
        };
    keys =
        new LeasedKeys(
            loop, lossy, new NodeLease(client, 60, () -> keys.rewrite()), "mark", "version");
  }

  @AfterEach
  void stop() {
    await(loop.close(Future::succeededFuture));
  }

  @Test
  void aWriteThatArrivesLateUndoesNothing() {
    toLose.set(1);
    change(() -> keys.put("k", () -> Buffer.buffer("v")));
    assertThat(await(member.client().get("k")).text()).isEqualTo("v");
    change(() -> keys.delete("k"));

    await(member.client().txn(sent.get(0)));

    assertThat(await(member.client().get("k"))).isNull();
  }

  @Test
  void writesEverythingAgainWhenTheStoreGoesBack() {
    change(() -> keys.put("k", () -> Buffer.buffer("old")));
    long earlier = await(member.client().get("mark")).modRevision();
    change(() -> keys.put("k", () -> Buffer.buffer("new")));
    long later = await(member.client().get("mark")).modRevision();
    change(() -> keys.noticed("mark", later));
    assertThat(sent).hasSize(2);

    await(member.client().put("k", "old"));
    change(() -> keys.noticed("mark", earlier));

    assertThat(await(member.client().get("k")).text()).isEqualTo("new");
  }

  private void change(Runnable change) {
    await(
        loop.call(
            () -> {
              change.run();
              return keys.written();
            }));
  }
}
