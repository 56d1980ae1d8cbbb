package io.balsa.protocol;

import io.balsa.data.Bytes;
import io.balsa.data.ProtoWriter;
import io.balsa.engine.request.Reply;
import io.balsa.mvcc.command.KeyValue;
import io.balsa.mvcc.command.OpResult;
import java.nio.ByteBuffer;
import java.util.List;

/** Writes one page in the encoding of {@link BinaryPages}, at once or in parts. */
public final class BinaryPageWriter {
  // An estimate of an item's tags, lengths and revisions. The writer grows if it is too low.
  private static final int ITEM_FIELD_BYTES = 24;
  private static final int END_BYTES = 128;

  private final PageRead read;
  private final long revision;
  private final long count;
  private final boolean hasMore;
  private Bytes lastKey = Bytes.EMPTY;

  /** Creates a writer for the reply to a read. The items in that reply are ignored. */
  public BinaryPageWriter(PageRead read, Reply.Done reply) {
    OpResult.Ranged ranged = (OpResult.Ranged) reply.result();
    this.read = read;
    this.revision = read.page().revision(reply);
    this.count = read.page().count(ranged);
    this.hasMore = ranged.more();
  }

  /** Encodes the page's next items, without copying large values. */
  public List<ByteBuffer> part(List<KeyValue> items, boolean isLast) {
    if (!items.isEmpty()) {
      lastKey = items.get(items.size() - 1).key();
    }
    ProtoWriter out = ProtoWriter.sharing(capacity(items));
    if (isLast) { // A ProtoWriter writes from the end of the message to its beginning.
      out.number(BinaryPages.REVISION, revision).number(BinaryPages.COUNT, count);
      if (hasMore) {
        out.text(
            BinaryPages.NEXT,
            new PageToken(revision, count, read.page().prefix(), lastKey).encode());
      }
    }
    for (int i = items.size() - 1; i >= 0; i--) {
      ItemProto.write(out, BinaryPages.ITEMS, items.get(i), read.keysOnly());
    }
    return out.toBuffers();
  }

  private int capacity(List<KeyValue> items) {
    int bytes = END_BYTES + 2 * lastKey.length();
    for (KeyValue item : items) {
      bytes += ITEM_FIELD_BYTES + item.key().length();
      if (!read.keysOnly()) {
        bytes += item.value().length() - ProtoWriter.sharedBytes(item.value());
      }
    }
    return bytes;
  }
}
