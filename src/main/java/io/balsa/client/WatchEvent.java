package io.balsa.client;

import io.vertx.codegen.annotations.DataObject;
import io.vertx.core.json.JsonObject;
import java.util.List;

/** The changes to the watched keys in one revision. Immutable. */
@DataObject
public final class WatchEvent {
  private final long revision;
  private final List<Change> changes;

  /** Creates an event with a copy of the changes, which are in the order of their execution. */
  public WatchEvent(long revision, List<Change> changes) {
    this.revision = revision;
    this.changes = List.copyOf(changes);
  }

  /** Creates a copy of {@code other}. */
  public WatchEvent(WatchEvent other) {
    this(other.revision, other.changes);
  }

  /** Creates an instance from the JSON form that {@link #toJson} returns. */
  public WatchEvent(JsonObject json) {
    this(json.getLong("revision"), JsonBytes.list(json, "changes", Change::new));
  }

  /** Returns the revision of the changes. To resume after this event, watch from the next one. */
  public long revision() {
    return revision;
  }

  /** Returns the changes, in the order of their execution. */
  public List<Change> changes() {
    return changes;
  }

  /** Returns the JSON form, as in the HTTP API. */
  public JsonObject toJson() {
    return new JsonObject()
        .put("revision", revision)
        .put("changes", JsonBytes.array(changes, Change::toJson));
  }

  @Override
  public boolean equals(Object other) {
    return other instanceof WatchEvent that
        && revision == that.revision
        && changes.equals(that.changes);
  }

  @Override
  public int hashCode() {
    return 31 * Long.hashCode(revision) + changes.hashCode();
  }

  @Override
  public String toString() {
    return "WatchEvent[revision=" + revision + ", changes=" + changes + "]";
  }
}
