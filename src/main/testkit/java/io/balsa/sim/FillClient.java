package io.balsa.sim;

import io.balsa.data.Bytes;
import io.balsa.data.Refusal;
import io.balsa.engine.request.Reply;
import io.balsa.engine.request.Request;
import io.balsa.mvcc.command.KeyRange;
import io.balsa.mvcc.command.Op;
import io.balsa.mvcc.command.OpResult;
import java.util.ArrayList;
import java.util.List;

/**
 * Writes, reads and deletes groups of long keys: more than the index of a small member holds, in
 * entries that take several steps. When faults have stopped it deletes them all.
 */
final class FillClient extends SimClient {
  private static final int GROUPS = 32;
  private static final int GROUP_KEYS = 12;
  private static final int KEY_BYTES = 800;

  /** By which one of its writes can enlarge the index: each key, and its deletion. */
  static final long INDEX_BYTES_MAX = 2 * GROUP_KEYS * (KEY_BYTES + 48);

  /** The same of all its keys. */
  static final long ALL_BYTES_MAX = GROUPS * INDEX_BYTES_MAX;

  private static final KeyRange ALL = KeyRange.prefix(Bytes.utf8("f/"));
  private static final long TIMEOUT_MILLIS = 2_000;

  FillClient(Simulation world, long seed) {
    super(world, "fill", seed);
  }

  @Override
  void begin() {
    int thinkMillis = 500 + 2 * world.options.thinkMillis();
    timeline.after((1 + random.nextInt(thinkMillis)) * Timeline.MILLIS, this::act);
  }

  /** Whether none of its keys takes the room of others. */
  boolean hasLeftNothing() {
    return world.oracle.itemsAt(ALL, world.oracle.revision()).isEmpty();
  }

  private void act() {
    String group = "f/" + random.nextInt(GROUPS) + "/";
    int choice = random.nextInt(40);
    if ((world.isQuiet() && hasLeftNothing()) || !connect()) {
      begin();
    } else if (world.isQuiet() || choice == 0) {
      delete(ALL);
    } else if (choice < 6) {
      delete(KeyRange.prefix(Bytes.utf8(group)));
    } else if (choice < 12) {
      read(KeyRange.prefix(Bytes.utf8(group)));
      read(KeyRange.prefix(Bytes.utf8("f/1")));
      read(KeyRange.prefix(KeyClient.PREFIX));
      begin();
    } else {
      put(group);
    }
  }

  private void put(String group) {
    long id = world.operations.next();
    Bytes value = Operations.value(id).slice(0, Long.BYTES);
    List<Op> puts = new ArrayList<>();
    for (int i = 0; i < GROUP_KEYS; i++) {
      String key = group + i + "/";
      puts.add(Op.Put.of(Bytes.utf8(key + "x".repeat(KEY_BYTES - key.length())), value, 0));
    }
    ask(
        new Request.Write(new Op.Txn(List.of(), puts, List.of())),
        TIMEOUT_MILLIS,
        reply -> {
          if (reply instanceof Reply.Done written) {
            Violation.unless(
                world.oracle.effectOf(id) == written.revision(),
                "write %d was acknowledged at revision %d, it took effect at %d (0: never)",
                id,
                written.revision(),
                world.oracle.effectOf(id));
          } else if (reply instanceof Reply.Refused refused && !refused.unknown()) {
            world.refused(id, refused);
            if (refused.refusal() == Refusal.SPACE_EXCEEDED) {
              world.coverage.count(Rare.INDEX_FULL_REFUSED);
            }
          }
          begin();
        });
  }

  private void delete(KeyRange range) {
    ask(new Request.Write(new Op.DeleteRange(range, false)), TIMEOUT_MILLIS, reply -> begin());
  }

  /** Serializable, so that it need not wait for the end of an entry. */
  private void read(KeyRange range) {
    ask(
        new Request.Read(Op.Range.of(range, 0, 0, false), true),
        TIMEOUT_MILLIS,
        reply -> {
          if (reply instanceof Reply.Done read) {
            Violation.unless(
                ((OpResult.Ranged) read.result())
                    .items()
                    .equals(world.oracle.itemsAt(range, read.revision())),
                "a read of %s gives other items than revision %d has",
                range,
                read.revision());
          }
        });
  }
}
