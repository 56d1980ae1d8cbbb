package io.balsa.budget;

import static io.balsa.budget.Contents.put;

import io.balsa.client.RangeOptions;
import io.balsa.data.Bytes;
import io.balsa.engine.request.Request;
import io.balsa.mvcc.auth.AuthCommand;
import io.balsa.mvcc.command.KeyRange;
import io.balsa.mvcc.command.Once;
import io.balsa.mvcc.command.Op;
import io.balsa.mvcc.command.Precondition;
import io.vertx.core.buffer.Buffer;
import java.util.List;
import java.util.function.Consumer;

/**
 * Builds the loads that grow a member's long-lived state, such as keys, values and history. That
 * memory stays in use after the requests have ended.
 */
final class StateLoads {
  static final String KEYS = "state: keys";
  static final String VALUES = "state: values";
  static final String HISTORY = "state: history";
  static final String LEASES = "state: leases";
  static final String SESSIONS = "state: sessions";
  static final String USERS = "state: users and roles";

  private static final String NAME = "n".repeat(4_000);

  private StateLoads() {}

  static List<Load> all() {
    return List.of(
        load(KEYS, "index", member -> member.callAll(4_000, i -> put(i + NAME, 0, Contents.LEASE))),
        load(VALUES, "values", StateLoads::fillCache),
        load(HISTORY, "index", member -> member.callAll(8_000, StateLoads::putOrDelete)),
        load(LEASES, "index", member -> member.callAll(50_000, i -> Contents.grant(1_000_000 + i))),
        load(SESSIONS, "index", StateLoads::fillSessions),
        load(USERS, "index", member -> member.callAll(4_000, StateLoads::userOrRole)),
        load("state: lock waiters", "watches", StateLoads::waitForLock),
        load("state: an open backup", "answers", member -> member.call(new Request.BackupOpen())),
        load("state: a sorted range", "answers", StateLoads::openSortedRange),
        load("state: a response that is being collected", "collected", StateLoads::collect));
  }

  private static Load load(String name, String share, Consumer<MeasuredMember> fill) {
    return new Load(name, 0, share, (member, flood) -> fill.accept(member));
  }

  private static void waitForLock(MeasuredMember member) {
    for (int i = 0; i < 1_000; i++) {
      Bytes queue = Bytes.utf8(Contents.LOCK + "/");
      member.begin(
          new Request.LockWait(
              queue, Bytes.utf8(Contents.WAITER), Contents.WAITER_REVISION, false));
    }
  }

  private static void openSortedRange(MeasuredMember member) {
    Op sorted =
        new Op.Range(
            KeyRange.ALL,
            0,
            0,
            Op.SortOrder.DESCEND,
            Op.SortTarget.MOD_REVISION,
            true,
            false,
            0,
            0,
            0,
            0);
    member.call(new Request.Read(sorted, false, new Request.InParts(0, (item, valueBytes) -> 1)));
  }

  private static void fillCache(MeasuredMember member) {
    // Contents fills the cache of large values.
    member.callAll(6_000, i -> put("value" + i, 3_000, 0));
    member.callAll(6_000, i -> new Request.Read(read("value" + i), false));
  }

  private static void collect(MeasuredMember member) {
    for (int i = 0; i < 40; i++) {
      member.call(put("part" + i, Contents.SIZES.get(0), 0));
    }
    member.stallAfterParts(35);
    member.member.client().range(new RangeOptions().setPrefix(Buffer.buffer("part")));
    member.awaitStall();
  }

  private static Op read(String key) {
    return Op.Range.of(KeyRange.of(Bytes.utf8(key)), 0, 0, false);
  }

  private static Request putOrDelete(int number) {
    String key = number / 2 + NAME;
    return number % 2 == 0
        ? put(key, 0, 0)
        : new Request.Write(new Op.DeleteRange(KeyRange.of(Bytes.utf8(key)), false));
  }

  private static void fillSessions(MeasuredMember member) {
    member.call(put("remembered", 60_000, 0));
    Op read =
        new Op.Txn(
            List.of(),
            List.of(Op.Put.of(Bytes.utf8("other"), Bytes.EMPTY, 0), read("remembered")),
            List.of());
    member.callAll(
        1_000,
        i ->
            new Request.Write(
                read, Precondition.NONE, new Once(Contents.LEASE + i % 10, 1 + i / 10)));
  }

  private static Request userOrRole(int number) {
    return new Request.Auth(
        number % 2 == 0
            ? new AuthCommand.RoleAdd(number + NAME)
            : new AuthCommand.UserAdd(number + NAME, "", true));
  }
}
