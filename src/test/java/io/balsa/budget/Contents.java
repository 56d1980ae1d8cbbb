package io.balsa.budget;

import io.balsa.client.recipe.RecipeKeys;
import io.balsa.data.Bytes;
import io.balsa.engine.request.Reply;
import io.balsa.engine.request.Request;
import io.balsa.mvcc.auth.AuthCommand;
import io.balsa.mvcc.command.Command;
import io.balsa.mvcc.command.Op;
import java.util.List;

/** Fills a member's store with test data, so that every kind of read has a large response. */
final class Contents {
  /** Request sizes in bytes. A budget share is filled by a few large or many small requests. */
  static final List<Integer> SIZES = List.of(1_500_000, 12_000);

  /** The key of a maximum-size value, which is also the prefix of several more such keys. */
  static final String BIG = "big";

  /** A lease with many keys. */
  static final long LEASE = 0x10;

  /** A lock that is never released. Its waiter's name has the maximum size. */
  static final String LOCK = "l".repeat(4_000);

  static final String WAITER = LOCK + "/waiter";
  static final long WAITER_REVISION = 4; // After the machine's activation, and the holder.

  private static final long TTL_SECONDS = 3_600;

  private Contents() {}

  static void fill(MeasuredMember member) {
    member.call(new Request.MachineQuery(MeasuredMember.MACHINE, Bytes.EMPTY));
    member.call(put(LOCK + "/holder", 0, 0));
    if (((Reply.Done) member.call(put(WAITER, 0, 0))).revision() != WAITER_REVISION) {
      throw new AssertionError("something else has written first");
    }
    member.callAll(4, i -> put(BIG + "+".repeat(i), SIZES.get(0), 0));
    member.callAll(10_000, i -> grant(LEASE + i));
    member.callAll(2_000, i -> put("leased/" + i + "k".repeat(500), 0, LEASE));
    member.callAll(1_000, i -> put(RecipeKeys.JOBS + i + "/done", 0, 0));
    member.callAll(1_000, i -> new Request.Auth(new AuthCommand.RoleAdd(i + "r".repeat(200))));
    member.callAll(
        1_000, i -> new Request.Auth(new AuthCommand.UserAdd(i + "u".repeat(200), "", true)));
  }

  static Request put(String key, int valueBytes, long lease) {
    return new Request.Write(Op.Put.of(Bytes.utf8(key), Bytes.wrap(new byte[valueBytes]), lease));
  }

  static Request grant(long id) {
    return new Request.Change(new Command.LeaseGrant(id, TTL_SECONDS));
  }
}
