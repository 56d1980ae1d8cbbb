package io.balsa.protocol;

import io.balsa.mvcc.command.Change;
import io.balsa.mvcc.command.KeyValue;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.json.JsonObject;
import java.util.List;
import java.util.Map;

/** Items, which are keys with their values, and changes of them, as JSON. */
public final class ItemJson {
  static final int FIELDS_MAX = 6; // Of an item.

  private static final String KEY = "key";
  private static final String VALUE = "value";
  private static final String CREATE_REVISION = "createRevision";
  private static final String MOD_REVISION = "modRevision";
  private static final String VERSION = "version";
  private static final String LEASE = "lease";
  private static final String TYPE = "type";
  private static final String DELETE = "delete";
  private static final String PREVIOUS = "previous";

  private ItemJson() {}

  /** Makes an item of a reader's own type; {@code lease} is null for none. */
  public interface ItemMaker<T> {
    T make(
        Buffer key,
        Buffer value,
        long createRevision,
        long modRevision,
        long version,
        String lease);
  }

  /** Makes a change of a reader's own type; {@code previous} is null for none. */
  public interface ChangeMaker<T, C> {
    C make(boolean deletion, T item, T previous);
  }

  /** Writes the fields of an item into the open object. */
  public static void write(JsonWriter json, KeyValue item) {
    json.item(item, false);
  }

  static void write(JsonWriter json, KeyValue item, boolean keysOnly) {
    json.bytes(KEY, item.key());
    if (keysOnly) {
      json.unread(VALUE);
    } else {
      json.bytes(VALUE, item.value());
    }
    json.number(CREATE_REVISION, item.createRevision());
    json.number(MOD_REVISION, item.modRevision());
    json.number(VERSION, item.version());
    if (item.lease() != 0) {
      json.id(LEASE, item.lease());
    }
  }

  /** Adds the fields of an item that has arrived in binary to an object. */
  static void put(Map<String, Object> fields, ItemProto.Item<?> item) {
    fields.put(KEY, item.key());
    fields.put(CREATE_REVISION, item.createRevision());
    fields.put(MOD_REVISION, item.modRevision());
    fields.put(VERSION, item.version());
    if (item.value() != null) {
      fields.put(VALUE, item.value());
    }
    if (item.lease() != null) {
      fields.put(LEASE, item.lease());
    }
  }

  /** Reads an item. */
  public static <T> T read(JsonObject json, ItemMaker<T> maker) {
    return maker.make(
        JsonField.get(json, KEY),
        JsonField.find(json, VALUE).orElseGet(Buffer::buffer),
        json.getLong(CREATE_REVISION, 0L), // A deletion has neither this nor a version.
        json.getLong(MOD_REVISION),
        json.getLong(VERSION, 0L),
        json.getString(LEASE));
  }

  /** Writes a change as an element. */
  public static void write(JsonWriter json, Change change) {
    json.object();
    json.text(TYPE, change.deletion() ? DELETE : "put");
    if (change.deletion()) {
      json.bytes(KEY, change.item().key());
      json.number(MOD_REVISION, change.item().modRevision());
    } else {
      write(json, change.item());
    }
    if (change.previous() != null) {
      json.object(PREVIOUS);
      write(json, change.previous());
      json.endObject();
    }
    json.endObject();
  }

  /** Writes all changes of one revision as a document. */
  public static void write(JsonWriter json, long revision, List<Change> changes) {
    json.object();
    json.number("revision", revision);
    json.array("changes");
    changes.forEach(change -> write(json, change));
    json.endArray();
    json.endObject();
  }

  /** Reads a change. */
  public static <T, C> C read(JsonObject json, ItemMaker<T> items, ChangeMaker<T, C> maker) {
    return maker.make(
        DELETE.equals(json.getString(TYPE)),
        read(json, items),
        json.containsKey(PREVIOUS) ? read(json.getJsonObject(PREVIOUS), items) : null);
  }
}
