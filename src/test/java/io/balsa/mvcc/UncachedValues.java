package io.balsa.mvcc;

import io.balsa.data.Bytes;
import java.util.HashMap;
import java.util.Map;

/** Values behind a cache of size zero: in memory are only those of the last fetch. */
final class UncachedValues implements Values {
  private final HeapValues disk = new HeapValues();
  private Map<Long, Bytes> wanted = new HashMap<>();
  private Map<Long, Bytes> fetched = Map.of();

  long fetchedValues;
  long fetchedBytesMax; // Of one fetch.

  @Override
  public long add(Bytes value) {

    return disk.add(value);
  }

  @Override
  public Bytes find(long place, int length) {
    if (!fetched.containsKey(place)) {
      wanted.put(place, disk.find(place, length));
    }
    return fetched.get(place);
  }

  void fetch() {
    fetched = wanted;
    wanted = new HashMap<>();
    fetchedValues += fetched.size();
    long bytes = fetched.values().stream().mapToLong(Bytes::length).sum();
    fetchedBytesMax = Math.max(fetchedBytesMax, bytes);
  }
}
