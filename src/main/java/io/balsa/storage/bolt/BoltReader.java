package io.balsa.storage.bolt;

import io.balsa.data.Bytes;
import io.balsa.data.MalformedException;
import io.balsa.data.OtherVersionException;
import io.balsa.data.Text;
import io.balsa.storage.file.StoreFile;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.BitSet;
import java.util.Map;
import java.util.TreeMap;

/**
 * Reads the buckets of a database, each of them once. One thread only.
 *
 * <p>Each page must be used in one place, and keys must be in order: so damage ends in a {@link
 * MalformedException} that names the byte, never in a loop or in more memory than the largest value
 * takes. Pages have no checksums: a change within a key or value is not seen here.
 */
public final class BoltReader {
  private static final int DEPTH_MAX = 64;

  /** Takes the keys of a bucket. */
  public interface Visitor<E extends Exception> {
    /** The next key with its value. */
    void visit(Bytes key, Bytes value) throws MalformedException, IOException, E;
  }

  /**
   * A bucket.
   *
   * @param root its page, 0 if the node is within the value
   * @param offset of that node
   */
  private record Bucket(long root, long offset, long length) {}

  private interface LeafVisitor<E extends Exception> {
    void visit(Node leaf, int element, Bytes key) throws MalformedException, IOException, E;
  }

  private final PageSource source;
  private final Meta meta;
  private final BitSet used = new BitSet();
  private long usedCount;
  private final Map<Bytes, Bucket> buckets = new TreeMap<>();

  /**
   * Finds the buckets.
   *
   * @param length of the database: the file may have something behind it
   */
  public BoltReader(StoreFile file, long length) throws IOException, MalformedException {
    source = new PageSource(file, length);
    meta = Meta.read(source);
    new Walk<RuntimeException>(false, this::addBucket).page(meta.root(), 0);
  }

  private void addBucket(Node leaf, int element, Bytes name)
      throws IOException, MalformedException {
    Bytes value = leaf.value(element);
    long offset = leaf.valueOffset(element);
    if (!leaf.isBucket(element) || value.length() < PageFormat.BUCKET_BYTES) {
      throw PageSource.damaged(offset, Text.format("%s is not a bucket", name));
    }
    buckets.put(
        name,
        new Bucket(
            value.longAt(0),
            offset + PageFormat.BUCKET_BYTES,
            value.length() - PageFormat.BUCKET_BYTES));
  }

  /** The last transaction that changed the database. */
  public long transaction() {
    return meta.transaction();
  }

  /** How many pages there are. */
  public long pages() {
    return meta.pages();
  }

  /** How many pages were read so far. */
  public long pagesRead() {
    return usedCount;
  }

  /** Whether there is such a bucket. */
  public boolean hasBucket(String name) {
    return buckets.containsKey(Bytes.utf8(name));
  }

  /** Shows all keys of a bucket in their order; none if there is no such bucket. */
  public <E extends Exception> void read(String bucket, Visitor<E> visitor)
      throws IOException, MalformedException, E {
    read(bucket, false, visitor);
  }

  /** Shows all keys of a bucket from the last to the first. */
  public <E extends Exception> void readBackward(String bucket, Visitor<E> visitor)
      throws IOException, MalformedException, E {
    read(bucket, true, visitor);
  }

  private <E extends Exception> void read(String name, boolean isBackward, Visitor<E> visitor)
      throws IOException, MalformedException, E {
    Bucket bucket = buckets.get(Bytes.utf8(name));
    if (bucket == null) {
      return;
    }
    Walk<E> walk =
        new Walk<>(isBackward, (leaf, element, key) -> visit(visitor, leaf, element, key));
    if (bucket.root != 0) {
      walk.page(bucket.root, 0);
    } else if (bucket.length < PageFormat.HEADER_BYTES) {
      throw PageSource.damaged(bucket.offset, Text.format("bucket %s has no pages", name));
    } else {
      walk.node(node(bucket.offset, bucket.length), 0, bucket.offset);
    }
  }

  private static <E extends Exception> void visit(
      Visitor<E> visitor, Node leaf, int element, Bytes key)
      throws IOException, MalformedException, E {
    try {
      visitor.visit(key, leaf.value(element));
    } catch (PageSource.DamagedPageException | OtherVersionException e) {
      throw e;
    } catch (MalformedException e) {
      throw PageSource.damaged(leaf.valueOffset(element), e.getMessage());
    }
  }

  private Node node(long offset, long length) throws IOException, MalformedException {
    ByteBuffer head = source.read(offset, (int) Math.min(length, Node.HEAD_BYTES_MAX));
    return new Node(source, offset, head, length);
  }

  /** Reads a page with those that belong to it. */
  private Node load(long page) throws IOException, MalformedException {
    int size = meta.pageSize();
    if (page < 2 || page >= meta.pages()) {
      throw new MalformedException(
          Text.format(
              "corrupt: page %d is referred to, but there are 2 to %d", page, meta.pages() - 1));
    }
    long offset = page * size;
    ByteBuffer header = source.read(offset, size);
    if (header.getLong(0) != page) {
      throw PageSource.damaged(
          offset, Text.format("page %d calls itself %d", page, header.getLong(0)));
    }
    long end = page + 1 + (header.getInt(12) & 0xffffffffL);
    if (end > meta.pages()) {
      throw PageSource.damaged(
          offset, Text.format("page %d goes on to %d of %d", page, end, meta.pages()));
    }
    int next = used.nextSetBit((int) page);
    if (next >= 0 && next < end) {
      throw PageSource.damaged((long) next * size, Text.format("page %d is used twice", next));
    }
    Node node =
        end == page + 1
            ? new Node(source, offset, header, size)
            : node(offset, (end - page) * size);
    // As a database writes them, there may be one page too many, but not two.
    if (node.usedBytes() <= (end - page - 2) * size) {
      throw PageSource.damaged(
          offset,
          Text.format(
              "page %d uses %d bytes, and has %d", page, node.usedBytes(), (end - page) * size));
    }
    used.set((int) page, (int) end);
    usedCount += end - page;
    return node;
  }

  /** A way through the nodes of one bucket. */
  private final class Walk<E extends Exception> {
    private final boolean isBackward;
    private final LeafVisitor<E> visitor;
    private Bytes last;

    Walk(boolean isBackward, LeafVisitor<E> visitor) {
      this.isBackward = isBackward;
      this.visitor = visitor;
    }

    void page(long page, int depth) throws IOException, MalformedException, E {
      node(load(page), depth, page * meta.pageSize());
    }

    void node(Node node, int depth, long offset) throws IOException, MalformedException, E {
      if (depth > DEPTH_MAX) {
        throw PageSource.damaged(offset, "branches are nested too deeply");
      }
      for (int i = 0; i < node.count(); i++) {
        int element = isBackward ? node.count() - 1 - i : i;
        if (!node.isLeaf()) {
          page(node.child(element), depth + 1);
          continue;
        }
        Bytes key = node.key(element);
        if (last != null && (isBackward ? key.compareTo(last) >= 0 : key.compareTo(last) <= 0)) {
          throw PageSource.damaged(offset, Text.format("key %d is out of order", element));
        }
        last = key;
        visitor.visit(node, element, key);
      }
    }
  }
}
