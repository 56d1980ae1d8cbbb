package io.balsa.engine;

import io.balsa.data.ByteReader;
import io.balsa.data.ByteWriter;
import io.balsa.data.Bytes;
import io.balsa.data.MalformedException;
import java.util.Optional;

/**
 * What a managed member remembers of the last time that it had a leader, which its log cannot tell.
 * It decides whether the member may give its data up for a successor's.
 *
 * @param order that its settings had then
 * @param wroteMillis no client's write was applied after this time of day
 */
public record ServiceRecord(Optional<RestoreOrder> order, long wroteMillis) {
  /** The scratch file that keeps it. */
  public static final String FILE = "service";

  public Bytes encode() {
    ByteWriter writer = new ByteWriter(64).fixed64(wroteMillis).bool(order.isPresent());
    order.ifPresent(it -> it.encode(writer));
    return writer.toBytes();
  }

  public static ServiceRecord decode(Bytes bytes) throws MalformedException {
    ByteReader reader = new ByteReader(bytes);
    long wroteMillis = reader.fixed64();
    return new ServiceRecord(
        reader.bool() ? Optional.of(RestoreOrder.decode(reader)) : Optional.empty(), wroteMillis);
  }
}
