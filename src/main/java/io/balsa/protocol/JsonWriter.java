package io.balsa.protocol;

import io.balsa.data.Bytes;
import io.balsa.mvcc.command.KeyValue;

/** Writes JSON documents, as text, in binary or as objects. Fields and elements come in order. */
public interface JsonWriter {
  /** Opens a document or an element. */
  void object();

  /** Opens an object in a field. */
  void object(String name);

  void endObject();

  void array(String name);

  void endArray();

  void number(String name, long value);

  void flag(String name, boolean value);

  void text(String name, String value);

  /** Any JSON value: a map, list, string, number, boolean or null. */
  void value(String name, Object value);

  /** A field that is null. */
  void absent(String name);

  /** An element: well-formed UTF-8. */
  void text(Bytes value);

  /** An element: base64. */
  void base64(Bytes value);

  /** Bytes that are never text: base64 in a field of that name with Base64 behind it. */
  default void base64(String name, Bytes value) {
    text(name + JsonField.BASE64, JsonField.base64(value));
  }

  /** Text where the bytes are UTF-8, else base64 in a field of that name with Base64 behind it. */
  void bytes(String name, Bytes value);

  /** Bytes that were not read: empty on the event bus, no field over HTTP. */
  void unread(String name);

  /** Writes the fields of an item into the open object. */
  default void item(KeyValue item, boolean keysOnly) {
    ItemJson.write(this, item, keysOnly);
  }

  default void id(String name, long id) {
    text(name, HexId.format(id));
  }
}
