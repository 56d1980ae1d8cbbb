package io.balsa.protocol;

import io.balsa.data.Bytes;
import io.balsa.mvcc.command.KeyValue;
import java.util.List;
import java.util.function.Consumer;

/**
 * The piece of a document that has the elements of one field {@code items}. {@link JsonInParts}
 * writes the items of a long answer in its place.
 */
final class ItemArray implements Consumer<JsonWriter> {
  private final List<KeyValue> items;
  private final boolean keysOnly;
  private Bytes lastKey = Bytes.EMPTY;

  private ItemArray(List<KeyValue> items, boolean keysOnly) {
    this.items = items;
    this.keysOnly = keysOnly;
  }

  /** Adds the field {@code items} to the pieces of a document. */
  static ItemArray add(List<KeyValue> items, boolean keysOnly, List<Consumer<JsonWriter>> pieces) {
    ItemArray array = new ItemArray(items, keysOnly);
    pieces.add(json -> json.array("items"));
    pieces.add(array);
    pieces.add(JsonWriter::endArray);
    return array;
  }

  @Override
  public void accept(JsonWriter json) {
    write(json, items);
  }

  void write(JsonWriter json, List<KeyValue> next) {
    for (KeyValue item : next) {
      json.object();
      json.item(item, keysOnly);
      json.endObject();
      lastKey = item.key();
    }
  }

  /** Of the item that was written last; empty before the first. */
  Bytes lastKey() {
    return lastKey;
  }
}
