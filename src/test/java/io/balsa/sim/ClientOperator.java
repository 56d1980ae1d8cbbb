package io.balsa.sim;

import io.balsa.data.Bytes;
import io.balsa.engine.request.Reply;
import io.balsa.engine.request.Request;
import io.balsa.mvcc.command.Command;
import io.balsa.mvcc.command.KeyRange;
import io.balsa.mvcc.command.Op;
import io.balsa.protocol.HexId;
import java.util.function.Consumer;

/**
 * Simulates an operator who breaks locks, fills the quota and takes backups while the clients run.
 */
final class ClientOperator extends SimClient {
  static final long QUOTA_BYTES = 192 << 10; // The answers of a session take up to 12 KiB.
  private static final long TIMEOUT_MILLIS = 2_000;
  private static final String BALLAST = "balsa/ballast/";

  private int ballasts;

  ClientOperator(Simulation cluster, long seed) {
    super(cluster, "operator", seed);
  }

  @Override
  void begin() {
    connect();
  }

  private void askAny(Request request, Receiver receiver) {
    if (isConnected() || connect()) {
      ask(request, TIMEOUT_MILLIS, receiver);
    } else {
      receiver.answered(null);
    }
  }

  /** Deletes a holder's key or revokes its lease; then runs the action, whatever the outcome. */
  void breakLock(ClientHolds holds, ClientHolds.Hold hold, Runnable then) {
    boolean revokes = random.nextInt(3) == 0;
    holds.broken(revokes ? hold.lease() : hold.key());
    askAny(
        revokes
            ? new Request.Change(new Command.LeaseRevoke(HexId.parse(hold.lease(), "lease")))
            : deletion(hold.key()),
        reply -> then.run());
  }

  /** Tries once to delete the key. */
  void delete(String key) {
    askAny(deletion(key), reply -> {});
  }

  private static Request deletion(String key) {
    return new Request.Write(new Op.DeleteRange(KeyRange.of(Bytes.utf8(key)), false));
  }

  /** Writes ever smaller values until not even a lock's key has room, and deletes them later. */
  void fill(long nanos) {
    fill((int) QUOTA_BYTES / 3, timeline.now() + nanos);
  }

  private void fill(int bytes, long until) {
    if (bytes == 0 || timeline.now() >= until) {
      timeline.at(until, this::free);
      return;
    }
    Op put = Op.Put.of(Bytes.utf8(BALLAST + ballasts++), Bytes.utf8("x".repeat(bytes)), 0);
    askAny(
        new Request.Write(put),
        reply -> fill(reply instanceof Reply.Done ? bytes : bytes / 2, until));
  }

  /** Deletes what {@link #fill} has written. */
  void free() {
    askAny(
        new Request.Write(new Op.DeleteRange(KeyRange.prefix(Bytes.utf8(BALLAST)), false)),
        reply -> {
          if (!(reply instanceof Reply.Done) && !world.isOver()) {
            timeline.after(Timeline.SECONDS, this::free);
          }
        });
  }

  void backUp(Consumer<Bytes> then) {
    askAny(new Request.BackupOpen(), reply -> copy(reply, Bytes.EMPTY, then));
  }

  private void copy(Reply reply, Bytes before, Consumer<Bytes> then) {
    if (!(reply instanceof Reply.BackupPart part)) {
      timeline.after(Timeline.SECONDS, () -> backUp(then));
    } else if (part.last()) {
      then.accept(before.append(part.data()));
    } else {
      askAny(
          new Request.BackupNext(part.backup()),
          next -> copy(next, before.append(part.data()), then));
    }
  }
}
