package io.balsa.protocol;

import io.balsa.engine.request.Reply;
import io.balsa.mvcc.command.KeyValue;
import io.balsa.mvcc.command.OpResult;
import io.balsa.mvcc.command.Result;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Iterator;
import java.util.List;
import java.util.function.Consumer;

/** Encodes a page or a transaction whose items come in parts: the same as in one piece. */
public final class JsonInParts {
  private static final int FIELD_BYTES = 128; // Of an item, beside its key and value.

  private final Iterator<Consumer<JsonWriter>> pieces;
  private final Deque<Long> counts = new ArrayDeque<>(); // The items of each range to come.
  private final DocumentWriter json;
  private ItemArray array;
  private long left; // Of its items.

  /** Begins the answer to {@code asked}, in which only ranges have items. */
  public JsonInParts(Requests.Asked asked, Result.InParts answer, DocumentFormat format) {
    this.json = format.newWriter();
    this.pieces =
        asked.answer().apply(new Reply.Done(answer.revision(), answer.outline())).iterator();
    List<OpResult> leaves = answer.outline().leaves();
    for (int i = 0; i < leaves.size(); i++) {
      if (leaves.get(i) instanceof OpResult.Ranged) {
        counts.add(answer.sections().get(i).items());
      }
    }
  }

  /** About the length of an item whose bytes need neither escapes nor base64. */
  public static long itemBytes(KeyValue withoutValue, int valueLength) {
    return FIELD_BYTES + withoutValue.key().length() + valueLength;
  }

  /** Encodes the next items, which are of one range, with what stands around them. */
  public List<ByteBuffer> part(List<KeyValue> items) {
    writeUpToItems();
    if (!items.isEmpty()) {
      array.write(json, items);
      left -= items.size();
      writeUpToItems();
    }
    return json.takePieces();
  }

  private void writeUpToItems() {
    while (left == 0 && pieces.hasNext()) {
      Consumer<JsonWriter> piece = pieces.next();
      if (piece instanceof ItemArray next) {
        array = next;
        left = counts.remove();
      } else {
        piece.accept(json);
      }
    }
  }
}
