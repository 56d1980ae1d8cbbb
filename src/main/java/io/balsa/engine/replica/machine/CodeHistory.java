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
 * The order in which a machine's code was deployed. A timer with an unknown component looks the
 * same whether later code has added that component or this code has removed it. Only this order
 * tells the two apart.
 *
 * <p>Before it runs anything, a leader writes a key with the fingerprint of its code, unless that
 * key exists. The revisions of these keys are the order.
 */
final class CodeHistory {
  private CodeHistory() {}

  /** The writes that record this code; none if it is recorded, or has no fingerprint. */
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

  /** The revision at which newer code than this first led; {@link Long#MAX_VALUE} if none has. */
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
