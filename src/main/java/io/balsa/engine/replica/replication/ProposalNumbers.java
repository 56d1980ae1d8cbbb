package io.balsa.engine.replica.replication;

import io.balsa.data.ByteReader;
import io.balsa.data.ByteWriter;
import io.balsa.data.MalformedException;
import java.util.Arrays;
import java.util.Set;
import java.util.stream.IntStream;

/**
 * The largest proposal number applied, by origin. Numbers grow with each sending, so an entry that
 * arrives twice, or after a later one of its origin, is known by its number and skipped.
 *
 * <p>A cluster has few members, and each entry asks: arrays are searched faster than a map.
 */
public final class ProposalNumbers {
  private long[] origins = {}; // In unsigned order, which is that of a snapshot.
  private long[] numbers = {};

  /** The largest one of {@code origin}, 0 for none. */
  public long last(long origin) {
    for (int i = 0; i < origins.length; i++) {
      if (origins[i] == origin) {
        return numbers[i];
      }
    }
    return 0;
  }

  public void put(long origin, long number) {
    int i = 0;
    while (i < origins.length && Long.compareUnsigned(origins[i], origin) < 0) {
      i++;
    }
    if (i == origins.length || origins[i] != origin) {
      origins = withRoomAt(i, origins);
      numbers = withRoomAt(i, numbers);
      origins[i] = origin;
    }
    numbers[i] = number;
  }

  /** Forgets all other origins. */
  public void keep(Set<Long> members) {
    int[] kept =
        IntStream.range(0, origins.length).filter(i -> members.contains(origins[i])).toArray();
    numbers = Arrays.stream(kept).mapToLong(i -> numbers[i]).toArray();
    origins = Arrays.stream(kept).mapToLong(i -> origins[i]).toArray();
  }

  private static long[] withRoomAt(int index, long[] values) {
    long[] more = Arrays.copyOf(values, values.length + 1);
    System.arraycopy(values, index, more, index + 1, values.length - index);
    return more;
  }

  public void encode(ByteWriter writer) {
    writer.varint(origins.length);
    for (int i = 0; i < origins.length; i++) {
      writer.fixed64(origins[i]).varint(numbers[i]);
    }
  }

  public static ProposalNumbers decode(ByteReader reader) throws MalformedException {
    ProposalNumbers decoded = new ProposalNumbers();
    for (int left = reader.count(Long.BYTES + 1); left > 0; left--) {
      decoded.put(reader.fixed64(), reader.varint());
    }
    return decoded;
  }
}
