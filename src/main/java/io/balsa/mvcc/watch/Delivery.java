package io.balsa.mvcc.watch;

import io.balsa.data.Refusal;
import io.balsa.mvcc.command.Change;
import io.balsa.mvcc.command.ChangeBytes;
import java.util.List;

/** What a watch has to tell its client. */
public sealed interface Delivery {
  /** Whoever opened the watch. */
  Object owner();

  /** The watch, unique for its owner. */
  long watch();

  /**
   * All changes of one revision that the watch wants, in the order in which they were made.
   *
   * @param bytes what it took of the credit
   */
  record Changed(Object owner, long watch, long revision, List<Change> changes, long bytes)
      implements Delivery {
    public Changed {
      changes = List.copyOf(changes);
    }
  }

  /**
   * Some changes of a revision that is too large for one delivery. The watch delivers nothing else
   * until the last part, unless it ends: then the parts are void, and the revision is not
   * delivered.
   *
   * @param bytes what it took of the credit
   */
  record Part(
      Object owner, long watch, long revision, List<Change> changes, long bytes, Place place)
      implements Delivery {
    public Part {
      changes = List.copyOf(changes);
    }
  }

  /**
   * Where a part stands among the changes of its revision that the watch wants.
   *
   * @param offset how many of them came before the part
   * @param changes how many there are
   * @param messageBytes their length by the watch's {@link ChangeBytes}
   */
  record Place(int offset, int changes, long messageBytes) {}

  /** The watch cannot deliver its next revision, and would fail there again. It is closed. */
  record Failed(Object owner, long watch, Refusal refusal, String reason) implements Delivery {}

  /** The store was replaced between two parts of a revision. The watch is closed. */
  record Interrupted(Object owner, long watch, long revision) implements Delivery {}

  /** The next revision that the watch needs is compacted. It is closed. */
  record Compacted(Object owner, long watch, long compactRevision) implements Delivery {}
}
