package io.balsa.engine.replica.machine;

import io.balsa.data.Bytes;
import io.balsa.engine.machine.Overlay;
import io.balsa.engine.machine.Program;
import io.balsa.mvcc.PinnedReader;
import io.balsa.mvcc.StagedWrites;
import io.balsa.mvcc.Store;
import io.balsa.mvcc.command.KeyRange;
import java.util.List;

/**
 * Records the order in which the builds of an application's state machine were deployed.
 *
 * <p>A timer stores a command to run later, so one build may set a timer that another build runs.
 * The stored command may then have a field that the running build does not know. Either a newer
 * build has added that field, or the running build has removed it. The leader needs the deployment
 * order to tell the two cases apart.
 *
 * <p>Each build is identified by a hash of its code, the fingerprint. Before a leader runs any
 * command, it writes a key with its build's fingerprint, unless that key exists. The revisions of
 * these keys give the order.
 */
final class CodeHistory {
  private CodeHistory() {}

  /**
   * Returns the writes that record the program. They are empty if the program is already recorded
   * or has no fingerprint.
   */
  static StagedWrites record(Program<?, ?> program, Store store, Overlay overlay) {
    StagedWrites writes = new StagedWrites();
    if (program.fingerprint() != null) {
      Bytes key = program.keys().code(program.fingerprint());
      if (overlay.valueLength(key, store) < 0) {
        writes.put(key, Bytes.EMPTY);
      }
    }
    return writes;
  }

  /**
   * Returns the revision at which a leader first ran newer code than the given program, or {@link
   * Long#MAX_VALUE} if no leader has.
   */
  static long supersededAt(Program<?, ?> program, Store store) {
    List<PinnedReader.Found> own =
        program.fingerprint() == null
            ? List.of()
            : PinnedReader.first(store, KeyRange.of(program.keys().code(program.fingerprint())), 1);
    if (own.isEmpty()) {
      return Long.MAX_VALUE;
    }
    return PinnedReader.first(store, program.keys().codes(), Integer.MAX_VALUE).stream()
        .mapToLong(PinnedReader.Found::modRevision)
        .filter(revision -> revision > own.get(0).modRevision())
        .min()
        .orElse(Long.MAX_VALUE);
  }
}
