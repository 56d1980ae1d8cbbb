package io.balsa.mvcc;

import io.balsa.data.Bytes;
import io.balsa.data.Checks;
import io.balsa.mvcc.command.View;
import java.util.ArrayList;
import java.util.List;

/**
 * What each revision changed, in order, from the compact revision on; and what the store holds only
 * because of old revisions.
 *
 * <p>What a compaction to R frees is known without looking at keys. Each write makes the version
 * below it worthless from its own revision on. A deletion itself is worthless from the revision
 * after it on, not at its own, where a watch may still want to see it.
 */
final class History {
  private static final int HOPS_BEFORE_SHORTCUT = 4;

  // Also those that are compacted and not yet swept.
  private final List<Chunk> chunks = new ArrayList<>();
  private Chunk last;
  private long lastRevision; // That is complete.
  private boolean inRevision; // Whether the one behind it has begun.
  private long compactRevision;
  private long sealedBytes; // The heap of all chunks but the last.
  private final Shortcuts shortcuts = new Shortcuts();
  private long nextChange; // Above the position of every change of the revision that has begun.
  private final Tally held = new Tally();

  /** A history without changes, of a store that is at its compact revision. */
  History(long compactRevision, long revision) {
    this.compactRevision = compactRevision;
    lastRevision = revision;
    last = new Chunk(compactRevision);
    last.begin(revision);
    chunks.add(last);
  }

  /** Overwritten versions and deletions: for reading only. */
  Tally held() {
    return held;
  }

  /** The heap that the changes take, without values. */
  long heapBytes() {
    return sealedBytes + last.heapBytes() + shortcuts.heapBytes();
  }

  /** The deletions of the last revision, which no compaction frees before there is another. */
  Tally lastDeletions() {
    return last.lastDeletions;
  }

  /** Whether a revision has begun that is not complete. */
  boolean isInRevision() {
    return inRevision;
  }

  /** Sees all changes so far, also those of the revision that has begun, and no later one. */
  View present() {
    return new View(lastRevision + 1, inRevision ? nextChange : 0);
  }

  /**
   * Prepares for the next change of the next revision.
   *
   * @return the position that the version must name
   */
  long makeRoom(Bytes key) {
    long revision = lastRevision + 1;
    if (!inRevision) {
      inRevision = true;
      Tally deletions = last.lastDeletions;
      if (!last.hasRoomFor(revision, key)) {
        beginChunk(revision);
      }
      last.begin(revision);
      last.freed.add(deletions);
    }
    return last.makeRoom(revision, key);
  }

  private void beginChunk(long first) {
    last.goOnIn(new Chunk(first));
    sealedBytes += last.heapBytes();
    last = last.next;
    chunks.add(last);
  }

  /**
   * Adds the change for which room was made.
   *
   * @param replaced the version of the key before, null for none
   */
  void add(Version made, Version replaced) {
    Checks.invariant(
        made.modRevision == lastRevision + 1, "history has a gap", lastRevision, made.modRevision);
    Tally overwritten = new Tally();
    addOverwritten(overwritten, replaced);
    last.freed.add(overwritten);
    last.lastOverwritten.add(overwritten);
    held.add(overwritten);
    enter(made, replaced);
    nextChange = made.change + 1;
    if (replaced != null) {
      shortcuts.add(made);
    }
  }

  /** Ends the revision that was begun, if any; the last one now. */
  long commit() {
    if (inRevision) {
      inRevision = false;
      lastRevision++;
    }
    return lastRevision;
  }

  /** As {@link #makeRoom} for a change of the compact revision itself, when a store is loaded. */
  long makeCompactedRoom(Bytes key) {
    return last.makeRoom(compactRevision, key);
  }

  /** Gives back a change of the compact revision itself. */
  void restoreCompacted(Version made) {
    enter(made, null);
  }

  private void enter(Version made, Version replaced) {
    last.add(made, replaced);
    Tally deletion = new Tally();
    addDeletion(deletion, made);
    last.lastDeletions.add(deletion);
    held.add(deletion);
  }

  /** The put of this key that a view sees, which is not swept; or null. */
  Version at(Version newest, View view, Effort effort) {
    Version found = newest;
    for (int hops = 0; found != null && !view.sees(found.modRevision, found.change); hops++) {
      effort.spend(0);
      found = replaced(hops == HOPS_BEFORE_SHORTCUT ? nearer(found, view.revision()) : found);
    }
    return found == null || found.isDeletion() ? null : found;
  }

  /** Returns this version, or an older one of its key that is still above {@code revision}. */
  Version nearer(Version version, long revision) {
    Shortcuts.Shortcut shortcut = shortcuts.above(version.key, revision);
    if (shortcut == null || shortcut.revision() >= version.modRevision) {
      return version;
    }
    Version made = chunk(shortcut.revision()).read(shortcut.revision(), shortcut.change()).made();
    return made.key.equals(version.key) ? made : version;
  }

  /** The version before one that is newer than the compact revision, null for none. */
  Version replaced(Version version) {
    return chunk(version.modRevision).replaced(version);
  }

  /**
   * Says where the value of a version lies now.
   *
   * @param newer the version that replaced it, null for none
   */
  void setPlace(Version version, Version newer, long place) {
    if (newer != null) {
      chunk(newer.modRevision).setReplacedPlace(newer, place);
    }
    // An older one is not here, nor is one that a store began with.
    if (version.modRevision >= chunks.get(0).first) {
      Chunk chunk = chunk(version.modRevision);
      if (chunk.size(version.modRevision) > 0) {
        chunk.setPlace(version, place);
      }
    }
  }

  /** The chunk with {@code revision}, which must not be swept. */
  Chunk chunk(long revision) {
    if (revision >= last.first) {
      return last;
    }
    int low = 0; // Invariant: chunks at low or behind, but before high, hold it.
    int high = chunks.size();
    while (high - low > 1) {
      int middle = (low + high) >>> 1;
      if (chunks.get(middle).first <= revision) {
        low = middle;
      } else {
        high = middle;
      }
    }
    return chunks.get(low);
  }

  /** What only revisions below {@code revision} need counts no more. */
  void compact(long revision) {
    Tally freed = new Tally();
    freeing(revision, Long.MAX_VALUE, freed);
    held.subtract(freed);
    compactRevision = revision;
  }

  /**
   * Goes on at a higher revision, which has no changes, and compacts everything below it. The older
   * chunks stay until they are swept, so readers that have begun can finish.
   */
  void raise(long revision) {
    compact(lastRevision);
    held.subtract(last.lastDeletions);
    beginChunk(revision);
    lastRevision = revision;
    compactRevision = revision;
  }

  /**
   * Forgets what is below {@code revision}, and compacted.
   *
   * @return whether there is more to forget than {@code max} allowed
   */
  boolean forget(long revision, int max) {
    int worthless = 0;
    while (!chunks.get(worthless).covers(revision)) {
      sealedBytes -= chunks.get(worthless).heapBytes();
      worthless++;
    }
    chunks.subList(0, worthless).clear();
    return shortcuts.forget(revision, max);
  }

  /** The lowest revision to which a compaction leaves changes of about so many bytes of heap. */
  long revisionKeeping(long heapBytes) {
    long left = heapBytes;
    for (int i = chunks.size() - 1; i >= 0; i--) {
      Chunk chunk = chunks.get(i);
      left -= chunk.heapBytes();
      if (left < 0) {
        return chunk.next == null ? lastRevision : Math.min(lastRevision, chunk.next.first);
      }
    }
    return compactRevision;
  }

  /** The lowest revision to which a compaction frees {@code bytes} or more, else the last. */
  long revisionFreeing(long bytes) {
    return freeing(lastRevision, bytes, new Tally());
  }

  /**
   * Adds up what a compaction to {@code to} frees, or to the first revision where that is enough.
   *
   * @return the revision
   */
  private long freeing(long to, long bytesEnough, Tally freed) {
    long reached = compactRevision;
    while (reached < to && freed.bytes < bytesEnough) {
      long revision = reached + 1;
      Chunk chunk = chunk(revision);
      long chunkLast = chunk.next == null ? lastRevision : chunk.next.first - 1;
      if (revision == chunk.first
          && chunkLast <= to
          && chunk.freed.bytes < bytesEnough - freed.bytes) {
        freed.add(chunk.freed);
        reached = chunkLast;
      } else {
        addDeletions(freed, chunk(reached), reached);
        addOverwritten(freed, chunk, revision);
        reached = revision;
      }
    }
    return reached;
  }

  private static void addDeletions(Tally tally, Chunk chunk, long at) {
    if (chunk.isLast(at)) {
      tally.add(chunk.lastDeletions);
      return;
    }
    long position = 0;
    for (int i = 0; i < chunk.size(at); i++) {
      Chunk.Write write = chunk.read(at, position);
      addDeletion(tally, write.made());
      position = write.next();
    }
  }

  private static void addOverwritten(Tally tally, Chunk chunk, long at) {
    if (chunk.isLast(at)) {
      tally.add(chunk.lastOverwritten);
      return;
    }
    long position = 0;
    for (int i = 0; i < chunk.size(at); i++) {
      Chunk.Write write = chunk.read(at, position);
      addOverwritten(tally, write.replaced());
      position = write.next();
    }
  }

  private static void addDeletion(Tally tally, Version made) {
    if (made.isDeletion()) {
      tally.addDeletion(made);
    }
  }

  private static void addOverwritten(Tally tally, Version replaced) {
    if (replaced != null && !replaced.isDeletion()) {
      tally.addOverwritten(replaced);
    }
  }
}
