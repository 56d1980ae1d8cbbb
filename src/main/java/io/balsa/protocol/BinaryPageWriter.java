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
  private static final int END_BYTES = 128;

  private final PageRead read;
  private final Reply.Done reply;
  private Bytes lastKey = Bytes.EMPTY;

  /** Creates a writer for the reply to a read. The items in that reply are ignored. */
  public BinaryPageWriter(PageRead read, Reply.Done reply) {
    this.read = read;
    this.reply = reply;
  }

  /** Encodes the page's next items, without copying large values. */
  public List<ByteBuffer> part(List<KeyValue> items, boolean isLast) {
    if (!items.isEmpty()) {
      lastKey = items.get(items.size() - 1).key();
    }
    int endBytes = END_BYTES + 2 * lastKey.length();
    ProtoWriter out = ProtoWriter.sharing(endBytes + ItemProto.capacity(items, read.keysOnly()));
    if (isLast) { // A ProtoWriter writes from the end of the message to its beginning.
      writeEnd(out);
    }
    for (int i = items.size() - 1; i >= 0; i--) {
      ItemProto.write(out, BinaryPages.ITEMS, items.get(i), read.keysOnly());
    }
    return out.toBuffers();
  }

  private void writeEnd(ProtoWriter out) {
    RangePage page = read.page();
    OpResult.Ranged ranged = (OpResult.Ranged) reply.result();
    out.number(BinaryPages.REVISION, page.revision(reply))
        .number(BinaryPages.COUNT, page.count(ranged));
    if (ranged.more()) {
      out.text(BinaryPages.NEXT, page.nextToken(reply, lastKey));
    }
  }
}
