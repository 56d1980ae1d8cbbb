package io.balsa.raft.message;

import java.util.AbstractList;
import java.util.Arrays;
import java.util.List;
import java.util.RandomAccess;

/**
 * An immutable list of entries that the core can pass on without copying. Applications can use any
 * {@link List} instead.
 */
public final class Entries extends AbstractList<Entry> implements RandomAccess {
  private final Entry[] array;

  private Entries(Entry[] array) {
    this.array = array;
  }

  /**
   * Returns a copy of the entries of {@code array} from {@code from} inclusive to {@code to}
   * exclusive.
   */
  public static List<Entry> copyOf(Entry[] array, int from, int to) {
    return new Entries(Arrays.copyOfRange(array, from, to));
  }

  /**
   * Returns an immutable list of these entries: the list itself if it is known to be immutable,
   * otherwise a copy.
   */
  public static List<Entry> copyOf(List<Entry> entries) {
    return entries instanceof Entries ? entries : List.copyOf(entries);
  }

  /** Returns the concatenation of two lists. */
  public static List<Entry> concat(List<Entry> first, List<Entry> second) {
    Entry[] both = new Entry[first.size() + second.size()];
    for (int i = 0; i < both.length; i++) {
      both[i] = i < first.size() ? first.get(i) : second.get(i - first.size());
    }
    return new Entries(both);
  }

  /** Returns the total size of the entries' data, in bytes. */
  public static long dataBytes(List<Entry> entries) {
    long bytes = 0;
    for (int i = 0; i < entries.size(); i++) {
      bytes += entries.get(i).data().length();
    }
    return bytes;
  }

  @Override
  public Entry get(int place) {
    return array[place];
  }

  @Override
  public int size() {
    return array.length;
  }
}
