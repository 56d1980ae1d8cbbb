package io.balsa.mvcc;

import io.balsa.data.Checks;
import io.balsa.mvcc.command.View;
import io.balsa.mvcc.command.WatchedKeys;
import java.util.Optional;
import java.util.PriorityQueue;

/**
 * Finds the revisions that changed some keys, in ascending order, without reading the changes of
 * other keys.
 *
 * <p>The {@link KeyTree} gives the keys that have changed, and each version leads to the version
 * that it replaced. A key with many versions is followed back from one of its {@link Shortcuts} at
 * a time, so its first change is found without visiting the later ones.
 *
 * <p>The work and the memory are bounded by a number of steps, after which the search gives up. Do
 * not keep a search while the store applies a command or frees compacted history.
 */
public final class ChangeSearch {
  // A step is about the work of going from one version to the one before it.
  private static final int KEY_BYTES_PER_STEP = 256;
  private static final int SKIPS_PER_STEP = 32;

  /**
   * The changes of the keys in one revision. Changes of other keys may lie between the first and
   * the last.
   *
   * @param firstAddress as {@link ChangeReader#address} returns it
   */
  public record Found(long revision, long firstAddress, long lastAddress) {
    /** The result when no revision is left. It lies above every revision. */
    public static final Found END = new Found(Long.MAX_VALUE, 0, 0);
  }

  /**
   * A change that has not been returned yet.
   *
   * @param newest the key's newest version if the key's next change is not queued; otherwise null
   */
  private record Queued(long revision, long address, Version newest) implements Comparable<Queued> {
    @Override
    public int compareTo(Queued other) {
      return revision != other.revision
          ? Long.compare(revision, other.revision)
          : Long.compare(address, other.address);
    }
  }

  private final History history;
  private final int stepsMax;
  // Invariant, while steps are left: it holds the next change of each key that has one.
  private final PriorityQueue<Queued> queue = new PriorityQueue<>();
  private int steps;
  private int skips;

  /**
   * Begins a search.
   *
   * @param from the first revision of interest; it must be above the compact revision, whose
   *     changes are not linked to each other
   */
  public ChangeSearch(Store store, WatchedKeys keys, long from, int stepsMax) {
    Checks.invariant(
        from > store.compactRevision(), "search of a compacted revision", from, store.revision());
    this.history = store.history();
    this.stepsMax = stepsMax;
    View passed = View.after(from - 1);
    if (keys.range().isSingle()) {
      Version newest = store.tree().locate(keys.range().key());
      if (newest != null) {
        enqueue(newest, passed);
      }
    } else {
      enqueueRange(store.tree(), keys, passed);
    }
  }

  private void enqueueRange(KeyTree tree, WatchedKeys keys, View passed) {
    tree.visit(
        keys.range().key(),
        KeyTree.highest(keys.range()),
        new KeyTree.Visitor() {
          @Override
          public boolean visit(Version newest) {
            steps += 1 + newest.key.length() / KEY_BYTES_PER_STEP;
            if (newest.key.endsWith(keys.suffix())) {
              enqueue(newest, passed);
            }
            return !hasGivenUp();
          }

          @Override
          public boolean skips(long live, long newestRevision) {
            skips++;
            return newestRevision < passed.revision();
          }
        });
  }

  /** Queues the changes of one key that follow {@code passed}, up to the key's next shortcut. */
  private void enqueue(Version newest, View passed) {
    Version last = history.nearer(newest, passed.revision());
    Version later = last.modRevision < newest.modRevision ? newest : null;
    Version version = last;
    while (version != null && !passed.sees(version.modRevision, version.change) && !hasGivenUp()) {
      steps++;
      queue.add(new Queued(version.modRevision, version.change, later));
      later = null;
      version = history.replaced(version);
    }
  }

  /**
   * Returns the next revision that changed one of the keys, which may be the revision of a command
   * that is still being applied. Returns empty if the search has given up.
   */
  public Optional<Found> next() {
    Queued first = queue.peek();
    Queued last = first;
    while (!hasGivenUp() && !queue.isEmpty() && queue.element().revision == first.revision) {
      last = queue.remove();
      if (last.newest != null) {
        enqueue(last.newest, new View(last.revision, last.address + 1));
      }
    }
    if (hasGivenUp()) {
      return Optional.empty();
    }
    return Optional.of(
        first == null ? Found.END : new Found(first.revision, first.address, last.address));
  }

  /** Returns the steps that the search has taken so far. */
  public int steps() {
    return steps + skips / SKIPS_PER_STEP;
  }

  private boolean hasGivenUp() {
    return steps() > stepsMax;
  }
}
