package io.balsa.engine;

import io.balsa.data.Bytes;
import java.util.List;

/** The answers of the value keeper to the replica. */
public sealed interface ValueIo {
  /** All records before {@code end} in this segment, and in older ones, can be read from now on. */
  record Written(long segment, long end) implements ValueIo {}

  /**
   * The values of the request with this ticket.
   *
   * @param places as in the question, without corrupt ones; nobody may change the array
   * @param values in the order of the places
   */
  record Found(long ticket, long[] places, List<Bytes> values) implements ValueIo {
    public Found {
      values = List.copyOf(values);
    }
  }

  /** All that was handed over before the {@link ValueInput.Force} of this ticket is durable. */
  record Forced(long ticket) implements ValueIo {}

  /** The force of this ticket was not done. Nothing is lost: it may be asked for again. */
  record Failed(long ticket, String reason) implements ValueIo {}

  /**
   * A value was read, for whatever purpose, and is not what was written.
   *
   * @param reason names file and byte
   */
  record Corrupt(long place, int length, String reason) implements ValueIo {}
}
