package io.balsa.sim;

import io.balsa.data.Bytes;
import io.balsa.data.MalformedException;
import io.balsa.engine.backup.Progress;
import io.balsa.engine.replica.EngineInsight;
import io.balsa.engine.request.Reply;
import io.balsa.engine.request.Request;
import io.balsa.mvcc.HeapValues;
import io.balsa.restore.Backup;
import io.balsa.storage.file.MemoryFile;
import io.balsa.storage.file.StorageException;
import java.io.IOException;

/**
 * Reads the whole state of a member now and then, as a hash or as a backup, and judges it against
 * the true one: this covers the values that no other client asks for.
 */
final class CopyClient extends SimClient {
  private static final int TIMEOUT_MILLIS = 3_000;

  CopyClient(Simulation world, String name, long seed) {
    super(world, name, seed);
  }

  @Override
  void begin() {
    timeline.after((1 + random.nextInt(10_000)) * Timeline.MILLIS, this::act);
  }

  private void act() {
    if (world.isOver()) {
      return;
    }
    if (!connect()) {
      begin();
    } else if (random.nextInt(3) == 0) {
      SimMember asked = member();
      ask(new Request.BackupOpen(), TIMEOUT_MILLIS, reply -> copy(asked, reply, Bytes.EMPTY));
    } else {
      long revision = random.nextBoolean() ? 0 : world.knownRevision();
      long asked = member().id; // It may be down when its answer arrives.
      ask(new Request.Hash(revision), TIMEOUT_MILLIS, reply -> compare(asked, reply));
    }
  }

  private void compare(long asked, Reply reply) {
    if (reply instanceof Reply.Hash hash
        && hash.compactRevision() == world.oracle.store().compactRevision()) {
      world.coverage.count(Rare.HASH_COMPARED);
      Violation.unless(
          hash.hash() == world.oracle.hashUpTo(hash.revision()),
          "member %x has another hash at revision %d",
          asked,
          hash.revision());
    }
    begin();
  }

  private void copy(SimMember asked, Reply reply, Bytes before) {
    if (!(reply instanceof Reply.BackupPart part)) {
      begin();
      return;
    }
    Bytes file = before.append(part.data());
    if (part.last()) {
      world.coverage.count(Rare.BACKUP_COMPARED);
      world.oracle.checkCopy(asked, EngineInsight.state(read(file)));
      begin();
    } else {
      Request next = new Request.BackupNext(part.backup());
      ask(next, TIMEOUT_MILLIS, following -> copy(asked, following, file));
    }
  }

  static Backup read(Bytes file) {
    try {
      return Backup.read(new MemoryFile(file), file.length(), new HeapValues(), Progress.NONE);
    } catch (IOException | MalformedException | StorageException e) {
      throw new Violation("a backup cannot be read: " + e.getMessage(), e);
    }
  }
}
