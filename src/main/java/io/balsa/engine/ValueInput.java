package io.balsa.engine;

import io.balsa.data.Bytes;
import io.balsa.data.Checks;
import io.balsa.raft.message.EntryId;
import java.util.List;

/** All inputs of the value keeper, in one total order. */
public sealed interface ValueInput {
  /**
   * Append these records to a segment; the answer is {@link ValueIo.Written}. They begin where the
   * segment ends; one at offset 0 begins a new segment.
   */
  record Write(long segment, long offset, Bytes records) implements ValueInput {}

  /**
   * Read the values at these places, all of them written; the answer is {@link ValueIo.Found}, and
   * a {@link ValueIo.Corrupt} for each that it leaves out.
   *
   * @param places in ascending order; nobody may change the array
   * @param lengths of the values, in the same order; nobody may change the array
   */
  record Read(long ticket, long[] places, int[] lengths) implements ValueInput {
    public Read {
      Checks.invariant(
          places.length == lengths.length,
          "values: places and lengths differ in number",
          places.length,
          lengths.length);
    }
  }

  /**
   * Make durable all that was written before; the answer is {@link ValueIo.Forced}, or {@link
   * ValueIo.Failed} while there is no room for it.
   */
  record Force(long ticket) implements ValueInput {}

  /**
   * Read a part of a snapshot for another member, with its values in it; the answer is {@link
   * PeerInput.SnapshotAnswer}.
   */
  record Export(long ticket, long member, EntryId last, long offset, int bytesMax)
      implements ValueInput {}

  /** Snapshots up to this index may be exported; later ones wait. No answer. */
  record Trusted(long index) implements ValueInput {}

  /** Delete these segments; nobody needs a value in them. No answer. */
  record Delete(List<Long> segments) implements ValueInput {
    public Delete {
      segments = List.copyOf(segments);
    }
  }

  /**
   * Write these values over their corrupt records, durably; the answer is {@link ValueIo.Found}.
   */
  record Repair(long ticket, long[] places, List<Bytes> values) implements ValueInput {
    public Repair {
      values = List.copyOf(values);
    }
  }

  /**
   * Read values for another member; the answer is {@link PeerInput.Lent}.
   *
   * @param places 0 for one that this member does not have
   */
  record Lend(long ticket, long[] places, int[] lengths) implements ValueInput {}
}
