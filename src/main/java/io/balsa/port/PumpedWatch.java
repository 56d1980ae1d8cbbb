package io.balsa.port;

import io.balsa.bus.WatchHandle;
import io.balsa.mvcc.command.WatchEvent;
import io.vertx.core.Handler;

/** One watch of a {@link WatchPump}. An API extends it to say what to watch and how to encode. */
public abstract class PumpedWatch {
  /** The first revision wanted; 0 for those after the current one. */
  protected final long startRevision;

  WatchHandle handle;
  WatchPump.Item first; // Null once the first event is written.
  WatchPump.Item progress; // Its newest queued item, if the next progress may take that place.
  WatchPump.Item last; // Null until the replica has ended it.
  boolean reopens; // In place of writing the last event, which is then a Slow.
  boolean isClosed;
  long unacknowledgedBytes; // Written.
  long creditBytes; // Acknowledged, and not yet returned to the replica.

  protected PumpedWatch(long startRevision) {
    this.startRevision = startRevision;
  }

  /** Opens the watch at the replica, the first time and each time that the pump reopens it. */
  protected abstract WatchHandle open(long revision, Handler<WatchEvent> handler);

  /**
   * Encodes and writes an event. Each change comes once, and must be {@link WatchPump#acknowledge
   * acknowledged}.
   */
  protected abstract void write(WatchEvent event);

  /** Whether the client has all events up to the revision of the progress. */
  public final boolean isUpToDate(WatchEvent.Progress report) {
    return report.complete() || startRevision > report.revision();
  }

  /**
   * The replica has cut off the watch as slow. Whether it is reopened, unnoticed, when the client
   * reads again. If not, its last event names the first revision that was not written whole.
   */
  protected boolean reopensAfterCutOff() {
    return false;
  }
}
