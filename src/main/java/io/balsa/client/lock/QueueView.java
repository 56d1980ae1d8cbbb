package io.balsa.client.lock;

import io.balsa.client.Change;
import io.balsa.client.WatchEvent;
import io.balsa.client.link.Channel;
import io.balsa.client.watch.DeletionWatch;
import io.balsa.client.watch.Watches;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * Mirrors a lock's queue in the client, and notifies each waiting {@link LockQueueEntry} when it
 * acquires the lock, has to wait, or has lost its key. The view reads the queue once and then
 * watches it until closed, so many entries cost little more than one. While the members refuse
 * watches, it polls the queue.
 *
 * <p>Each client with a view receives every change of the queue, so this class is only the fallback
 * for entries that cannot wait at a member.
 */
final class QueueView {
  private final Watches watches;
  private final Channel channel;
  private final String prefix;
  private final Map<String, LockQueueEntry> entries = new LinkedHashMap<>(); // By key name.
  private Holders holders; // Null until the queue has been read.
  private long revision;
  private DeletionWatch changes; // Null while the queue is not being watched.
  private boolean isReading;
  private boolean isClosed;

  QueueView(Watches watches, String prefix) {
    this.watches = watches;
    this.channel = watches.channel();
    this.prefix = prefix;
  }

  /** Adds an entry whose key has been created. */
  void add(LockQueueEntry entry) {
    entries.put(entry.name(), entry);
    if (holders != null) {
      notifyEntry(entry.name());
    } else if (!isReading) {
      read();
    }
  }

  void remove(LockQueueEntry entry) {
    entries.remove(entry.name());
  }

  boolean isEmpty() {
    return entries.isEmpty();
  }

  void close() {
    isClosed = true;
    if (changes != null) {
      changes.cancel();
    }
  }

  private void read() {
    holders = null;
    isReading = true;
    channel
        .context()
        .retry(() -> LockQueue.read(channel, prefix, 0), () -> !isClosed)
        .onComplete(this::onQueueRead, this::failed);
  }

  private void onQueueRead(LockQueue queue) {
    isReading = false;
    holders = new Holders(queue.keys());
    revision = queue.revision();
    entries.values().stream()
        .sorted(Comparator.comparingLong(LockQueueEntry::revision))
        .map(LockQueueEntry::name)
        .toList()
        .forEach(this::notifyEntry);
    if (!isClosed) {
      changes = DeletionWatch.following(watches, prefix, revision + 1, this::apply);
      changes.deleted().onComplete(interrupted -> readUnlessClosed(), this::failed);
    }
  }

  private void readUnlessClosed() {
    changes = null;
    if (!isClosed) {
      read();
    }
  }

  private void apply(WatchEvent event) {
    revision = event.revision();
    List<String> names = new ArrayList<>();
    for (Change change : event.changes()) {
      String name = change.item().keyText();
      names.addAll(change.isDelete() ? holders.remove(name) : holders.add(name));
      names.add(name);
    }
    names.forEach(this::notifyEntry);
  }

  private void notifyEntry(String name) {
    LockQueueEntry entry = entries.get(name);
    if (entry == null || entry.revision() > revision) {
      return;
    }
    if (holders.holds(name)) {
      entry.onTurn();
    } else if (holders.contains(name)) {
      entry.onBehind();
    } else {
      entry.lost();
    }
  }

  private void failed(Throwable failure) {
    holders = null;
    changes = null;
    isReading = false;
    List.copyOf(entries.values()).forEach(entry -> entry.fail(failure));
  }
}
