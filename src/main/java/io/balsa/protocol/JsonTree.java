package io.balsa.protocol;

import io.balsa.data.Bytes;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.function.Consumer;

/** Builds one JSON object, for readers in this process or on the event bus. */
public final class JsonTree implements JsonWriter {
  private final boolean isLocal;
  private final Deque<Object> open = new ArrayDeque<>(4); // The innermost object or array first.
  private JsonObject document;

  private JsonTree(boolean isLocal) {
    this.isLocal = isLocal;
  }

  /** A document for the event bus: bytes are text or base64. */
  public static JsonObject encoded(Consumer<JsonWriter> writer) {
    return write(new JsonTree(false), writer);
  }

  /** A document that stays in this process: bytes are {@link Buffer}s, see {@link JsonField}. */
  public static JsonObject local(Consumer<JsonWriter> writer) {
    return write(new JsonTree(true), writer);
  }

  private static JsonObject write(JsonTree tree, Consumer<JsonWriter> writer) {
    writer.accept(tree);
    return tree.document;
  }

  @Override
  public void object() {
    JsonObject object = new JsonObject();
    if (document == null) {
      document = object;
    } else {
      add(object);
    }
    open.push(object);
  }

  @Override
  public void object(String name) {
    JsonObject object = new JsonObject();
    put(name, object);
    open.push(object);
  }

  @Override
  public void endObject() {
    open.pop();
  }

  @Override
  public void array(String name) {
    JsonArray array = new JsonArray();
    put(name, array);
    open.push(array);
  }

  @Override
  public void endArray() {
    open.pop();
  }

  @Override
  public void number(String name, long value) {
    put(name, value);
  }

  @Override
  public void flag(String name, boolean value) {
    put(name, value);
  }

  @Override
  public void text(String name, String value) {
    put(name, value);
  }

  @Override
  public void value(String name, Object value) {
    put(name, value);
  }

  @Override
  public void absent(String name) {
    put(name, null);
  }

  @Override
  public void text(Bytes value) {
    add(value.asUtf8().orElseThrow());
  }

  @Override
  public void base64(Bytes value) {
    add(JsonField.base64(value));
  }

  @Override
  public void bytes(String name, Bytes value) {
    if (isLocal) {
      put(name, Buffer.buffer(value.toArray()));
    } else {
      JsonField.put((JsonObject) open.peek(), name, value);
    }
  }

  @Override
  public void unread(String name) {
    put(name, "");
  }

  private void put(String name, Object value) {
    ((JsonObject) open.peek()).put(name, value);
  }

  private void add(Object value) {
    ((JsonArray) open.peek()).add(value);
  }
}
