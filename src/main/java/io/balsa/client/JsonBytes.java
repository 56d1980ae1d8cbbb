package io.balsa.client;

import io.balsa.data.Bytes;
import io.balsa.protocol.JsonField;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;

/**
 * Reads and writes binary fields in JSON. Valid UTF-8 is stored as a string under the field's name;
 * any other bytes are stored as Base64, under the name with the suffix {@code Base64}.
 */
public final class JsonBytes {
  private JsonBytes() {}

  /** Writes a binary field. */
  public static void put(JsonObject json, String name, Buffer value) {
    JsonField.put(json, name, Bytes.wrap(value.getBytes()));
  }

  /**
   * Reads a required binary field.
   *
   * @throws IllegalArgumentException if the field is missing, or present in both forms
   */
  public static Buffer get(JsonObject json, String name) {
    return JsonField.get(json, name);
  }

  /**
   * Reads an optional binary field. The result is empty if the field is missing.
   *
   * @throws IllegalArgumentException if the field is present in both forms, or is not a string
   */
  public static Optional<Buffer> find(JsonObject json, String name) {
    return JsonField.find(json, name);
  }

  /** The objects of an array; none where the field is missing. */
  static <T> List<T> list(JsonObject json, String name, Function<JsonObject, T> reader) {
    JsonArray array = json.getJsonArray(name, new JsonArray());
    List<T> list = new ArrayList<>(array.size());
    for (int i = 0; i < array.size(); i++) {
      list.add(reader.apply(array.getJsonObject(i)));
    }
    return list;
  }

  /** An array of objects. */
  static <T> JsonArray array(List<T> list, Function<T, JsonObject> writer) {
    JsonArray array = new JsonArray();
    list.forEach(each -> array.add(writer.apply(each)));
    return array;
  }
}
