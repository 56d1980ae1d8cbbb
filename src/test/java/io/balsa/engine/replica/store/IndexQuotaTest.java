package io.balsa.engine.replica.store;

import static io.balsa.engine.replica.SoloReplica.write;
import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.data.Bytes;
import io.balsa.data.Refusal;
import io.balsa.engine.ClusterVersion;
import io.balsa.engine.Envelope;
import io.balsa.engine.MemoryBudget;
import io.balsa.engine.replica.SoloReplica;
import io.balsa.engine.request.Reply;
import io.balsa.engine.request.Request;
import io.balsa.mvcc.command.Command;
import io.balsa.mvcc.command.KeyRange;
import io.balsa.mvcc.command.Op;
import java.util.HexFormat;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A leader whose index has a share of about 1.3 MB. */
class IndexQuotaTest {
  private static final MemoryBudget BUDGET = new MemoryBudget(4 << 20);
  private static final Request DELETE_ALL =
      new Request.Write(new Op.DeleteRange(KeyRange.ALL, false));

  private final Random random = new Random(1);
  private final SoloReplica solo = start();

  private static SoloReplica start() {
    SoloReplica.Settings settings = new SoloReplica.Settings();
    settings.budget = BUDGET;
    SoloReplica solo = settings.start();
    solo.leader(1, 1);
    return solo;
  }

  private String key(int bytes) {
    byte[] key = new byte[bytes / 2];
    random.nextBytes(key);
    return HexFormat.of().formatHex(key);
  }

  /** As a client that repeats what is refused for now, while the leader compacts. */
  private Reply call(Request request) {
    for (int attempt = 0; attempt < 10; attempt++) {
      Reply reply = solo.call(request);
      if (!(reply instanceof Reply.Refused no && no.refusal() == Refusal.TOO_MANY_REQUESTS)) {
        return reply;
      }
      settle();
    }
    throw new AssertionError("never taken");
  }

  private void settle() {
    solo.ticks(1);
    solo.commitAnyProposed();
    while (solo.replica.hasMoreWork()) {
      solo.give();
    }
  }

  private Reply.Refused fill(int keyBytes) {
    for (int i = 0; i < BUDGET.indexBytes() / (keyBytes + 48); i++) {
      if (call(write(key(keyBytes), "")) instanceof Reply.Refused refused) {
        return refused;
      }
    }
    throw new AssertionError("never refused");
  }

  private long indexBytes() {
    return solo.status().memory().indexBytes();
  }

  @ParameterizedTest
  @ValueSource(ints = {16, 256, 4_000})
  void newKeysAreRefusedAtTheShareAndDeletesMakeRoom(int keyBytes) {
    call(write("old", ""));
    Reply.Refused refused = fill(keyBytes);

    assertThat(refused.refusal()).isEqualTo(Refusal.SPACE_EXCEEDED);
    assertThat(refused.detail()).contains("bytes of memory", "--memory-budget-bytes");
    assertThat(solo.status().memory().indexFull()).isTrue();
    assertThat(call(write("old", "overwritten"))).isInstanceOf(Reply.Done.class);

    assertThat(call(DELETE_ALL)).isInstanceOf(Reply.Done.class);
    assertThat(indexBytes()).isLessThan(BUDGET.indexBytes() + 64_000);
    assertThat(call(write(key(keyBytes), ""))).isInstanceOf(Reply.Done.class);
  }

  @Test
  void overwrittenLongKeysAreCompactedBeforeTheyFillTheShare() {
    String[] keys = {key(4_000), key(4_000), key(4_000)};
    for (int i = 0; i < 2_000; i++) {
      assertThat(call(write(keys[i % 3], ""))).isInstanceOf(Reply.Done.class);
      assertThat(indexBytes()).isLessThan(BUDGET.indexBytes() + 64_000);
    }
  }

  @Test
  void aStoreThatIsFarTooLargeCanBeEmptiedAndUsedAgain() {
    for (int i = 0; i < 1_000; i++) {
      solo.commitForeign(new Command.Write(Op.Put.of(Bytes.utf8(key(4_000)), Bytes.EMPTY, 0)));
    }
    assertThat(call(write("new", ""))).isInstanceOf(Reply.Refused.class);

    assertThat(call(DELETE_ALL)).isInstanceOf(Reply.Done.class);
    for (int i = 0; i < 3; i++) {
      settle();
      assertThat(call(write("new" + i, ""))).isInstanceOf(Reply.Done.class);
    }
    assertThat(indexBytes()).isLessThan(200_000);
  }

  @Test
  void theSmallestShareAmongTheMembersCounts() {
    solo.commitNotice(2, new Envelope.Upgrade(ClusterVersion.LATEST));
    solo.commitNotice(3, new Envelope.IndexShare(400_000));

    assertThat(fill(256).detail()).contains("the 350000 that the smallest member has");
  }
}
