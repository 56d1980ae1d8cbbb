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
import io.balsa.mvcc.auth.AuthCommand;
import io.balsa.mvcc.command.Command;
import io.balsa.mvcc.command.KeyRange;
import io.balsa.mvcc.command.Once;
import io.balsa.mvcc.command.Op;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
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
  @Tag("extended")
  void newKeysAreRefusedAtTheShareAndDeletesMakeRoom(int keyBytes) {
    call(write("old", ""));
    Reply.Refused refused = fill(keyBytes);

    assertThat(refused.refusal()).isEqualTo(Refusal.SPACE_EXCEEDED);
    assertThat(refused.detail()).contains("bytes of memory", "memory-budget-bytes");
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
  void aNearlyFullIndexKeepsTenSecondsOfHistoryWhileKeysComeAndGo() {
    while (solo.status().memory().keyBytes() < BUDGET.indexBytes() / 100 * 85) {
      call(write(key(256), ""));
    }
    Request delete = new Request.Write(new Op.DeleteRange(KeyRange.of(Bytes.utf8("lock")), false));
    long filled = solo.status().revision();
    for (int tick = 1; tick <= 200; tick++) {
      assertThat(List.of(call(write("lock", "")), call(delete)))
          .allMatch(Reply.Done.class::isInstance);
      settle();
      Reply.MemberStatus status = solo.status();
      assertThat(status.compactRevision())
          .isLessThanOrEqualTo(Math.max(filled, status.revision() - 200));
    }
  }

  @Test
  void aFullIndexGetsTheRoomOfOneDeletedKeyBackAfterThoseSeconds() {
    String first = key(256);
    call(write(first, ""));
    fill(256);
    call(new Request.Write(new Op.DeleteRange(KeyRange.of(Bytes.utf8(first)), false)));

    settle();
    assertThat(solo.status().compactRevision()).isLessThan(solo.status().revision());
    for (int tick = 0; tick < 115; tick++) {
      settle();
    }

    assertThat(call(write(key(256), ""))).isInstanceOf(Reply.Done.class);
  }

  /** Lets 128 sessions remember what they have read, until one is refused. */
  private Reply.Refused fillSessions(int valueBytes) {
    call(write("config", "x".repeat(valueBytes)));
    Op read = Op.Range.of(KeyRange.of(Bytes.utf8("config")), 0, 0, false);
    Op delete = new Op.DeleteRange(KeyRange.of(Bytes.utf8("none")), false);
    for (long session = 1; session <= 128; session++) {
      call(new Request.Change(new Command.LeaseGrant(session, 600)));
    }
    for (int i = 0; i < 128 * Once.WINDOW; i++) {
      Op txn = new Op.Txn(List.of(), List.of(read, delete), List.of());
      Reply reply = call(new Request.Write(txn, new Once(1 + i % 128, 1 + i / 128)));
      if (reply instanceof Reply.Refused refused) {
        return refused;
      }
    }
    throw new AssertionError("never refused");
  }

  @ParameterizedTest
  @CsvSource({"3, 60000", "4, 60000", "4, 200"})
  @Tag("extended")
  void sessionsStayWithinTheShareAndTheirEndMakesRoom(int version, int valueBytes) {
    solo.commitNotice(2, new Envelope.Upgrade(version));
    solo.commitNotice(2, new Envelope.IndexShare(BUDGET.indexBytes()));

    assertThat(fillSessions(valueBytes).detail()).contains("sessions take", "end sessions");

    assertThat(indexBytes()).isLessThan(BUDGET.indexBytes());
    for (long session = 1; session < 128; session++) {
      call(new Request.Change(new Command.LeaseRevoke(session)));
    }
    assertThat(call(new Request.Write(SoloReplica.put("new", ""), new Once(128, 1_000))))
        .isInstanceOf(Reply.Done.class);
  }

  @Test
  void longAnswersThatWereAdmittedTogetherStayWithinTheShare() {
    solo.commitNotice(2, new Envelope.Upgrade(ClusterVersion.LATEST));
    solo.commitNotice(2, new Envelope.IndexShare(BUDGET.indexBytes()));
    call(write("config", "x".repeat(60_000)));
    call(new Request.Change(new Command.LeaseGrant(1, 600)));
    Op read = Op.Range.of(KeyRange.of(Bytes.utf8("config")), 0, 0, false);
    Op txn = new Op.Txn(List.of(), List.of(read, SoloReplica.put("k", "")), List.of());

    for (long sequence = 1; sequence <= Once.WINDOW; sequence++) {
      solo.commitForeign(new Command.WriteOnce(new Once(1, sequence), txn));
      settle();
    }

    assertThat(indexBytes()).isBetween(BUDGET.indexBytes() / 8, BUDGET.indexBytes() / 2);
  }

  @Test
  void aSessionDeletesKeysOfAFullIndex() {
    call(new Request.Change(new Command.LeaseGrant(1, 600)));
    fill(256);

    assertThat(call(new Request.Write(new Op.DeleteRange(KeyRange.ALL, false), new Once(1, 1))))
        .isInstanceOf(Reply.Done.class);
  }

  @Test
  void usersAndRolesHaveASixteenthOfTheShare() {
    List<Reply> replies = new ArrayList<>();
    for (int i = 0; i < 20; i++) {
      replies.add(call(new Request.Auth(new AuthCommand.RoleAdd(i + "r".repeat(2_000)))));
    }

    assertThat(((Reply.Refused) replies.get(19)).detail()).contains("users and roles take");
    assertThat(solo.status().memory().keyBytes())
        .isBetween(BUDGET.indexBytes() / 20, BUDGET.indexBytes() / 10);
    call(new Request.Auth(new AuthCommand.RoleDelete(0 + "r".repeat(2_000))));
    assertThat(call(new Request.Auth(new AuthCommand.RoleAdd("r".repeat(2_000)))))
        .isInstanceOf(Reply.Auth.class);
  }

  @Test
  void theSmallestShareAmongTheMembersCounts() {
    solo.commitNotice(2, new Envelope.Upgrade(ClusterVersion.LATEST));
    solo.commitNotice(3, new Envelope.IndexShare(400_000));

    assertThat(fill(256).detail()).contains("the 350000 that the smallest member has");
  }
}
