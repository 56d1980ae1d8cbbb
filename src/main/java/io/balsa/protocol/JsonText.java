package io.balsa.protocol;

import io.balsa.data.Bytes;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.json.Json;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.Base64;
import java.util.function.Consumer;

/**
 * Writes JSON text in UTF-8, and raw text between documents. The text can be taken away at any
 * time, also in the middle of a document, so that a long one can be sent in parts.
 *
 * <p>Jackson's generator keeps 16 KiB of buffers while it is open, and there is one writer for each
 * response or watch event that is being sent in parts.
 */
public final class JsonText implements JsonWriter {
  private static final int ROOM_BYTES = 256;
  private static final int KEPT_BYTES_MAX = 64 << 10;
  private static final byte[] HEX = "0123456789abcdef".getBytes(StandardCharsets.US_ASCII);
  private static final Base64.Encoder BASE64 = Base64.getEncoder();

  private byte[] bytes = new byte[ROOM_BYTES];
  private int size;
  private boolean comma; // Whether a value stands before this place in its object or array.

  /** One document. */
  public static Buffer of(Consumer<JsonWriter> document) {
    JsonText text = new JsonText();
    document.accept(text);
    return text.take();
  }

  /** The number of bytes that {@link #take} would give. */
  public int size() {
    return size;
  }

  /** What was written since the last time. */
  public Buffer take() {
    Buffer taken = Buffer.buffer(size).appendBytes(bytes, 0, size);
    size = 0;
    if (bytes.length > KEPT_BYTES_MAX) {
      bytes = new byte[ROOM_BYTES]; // One long value must not stay behind in every open stream.
    }
    return taken;
  }

  /** Text as it is, outside of any document. */
  public void raw(String text) {
    append(text.getBytes(StandardCharsets.UTF_8));
    comma = false;
  }

  @Override
  public void object() {
    open('{');
  }

  @Override
  public void object(String name) {
    field(name);
    open('{');
  }

  @Override
  public void endObject() {
    close('}');
  }

  @Override
  public void array(String name) {
    field(name);
    open('[');
  }

  @Override
  public void endArray() {
    close(']');
  }

  @Override
  public void number(String name, long value) {
    field(name);
    append(Long.toString(value).getBytes(StandardCharsets.ISO_8859_1));
    comma = true;
  }

  @Override
  public void flag(String name, boolean value) {
    field(name);
    append((value ? "true" : "false").getBytes(StandardCharsets.ISO_8859_1));
    comma = true;
  }

  @Override
  public void value(String name, Object value) {
    field(name);
    append(Json.encodeToBuffer(value).getBytes());
    comma = true;
  }

  @Override
  public void absent(String name) {
    field(name);
    append("null".getBytes(StandardCharsets.ISO_8859_1));
    comma = true;
  }

  @Override
  public void text(String name, String value) {
    field(name);
    quoted(Bytes.utf8(value));
    comma = true;
  }

  /** An element of an array. */
  public void text(String value) {
    separate();
    quoted(Bytes.utf8(value));
    comma = true;
  }

  @Override
  public void text(Bytes value) {
    separate();
    quoted(value);
    comma = true;
  }

  @Override
  public void unread(String name) {}

  @Override
  public void bytes(String name, Bytes value) {
    if (isText(value)) {
      field(name);
      quoted(value);
    } else {
      field(name + "Base64");
      quotedBase64(value);
    }
    comma = true;
  }

  @Override
  public void base64(Bytes value) {
    separate();
    quotedBase64(value);
    comma = true;
  }

  public static boolean isText(Bytes value) {
    for (int i = 0; i < value.length(); i++) {
      if (value.at(i) > 0x7f) {
        return value.asUtf8().isPresent();
      }
    }
    return true;
  }

  /** How many bytes a key or value takes as text or base64, without quotes. */
  public static long length(Bytes value) {
    if (!isText(value)) {
      return (value.length() + 2L) / 3 * 4;
    }
    long length = 0;
    for (int i = 0; i < value.length(); i++) {
      int b = value.at(i);
      length += b == '"' || b == '\\' || b == '\n' || b == '\r' || b == '\t' ? 2 : b < ' ' ? 6 : 1;
    }
    return length;
  }

  private void quotedBase64(Bytes value) {
    reserve(value.length() / 3 * 4 + 6);
    bytes[size++] = '"';
    append(BASE64.encode(value.toArray()));
    reserve(1);
    bytes[size++] = '"';
  }

  /** Well-formed UTF-8 in quotes: only controls, quotes and backslashes need an escape. */
  private void quoted(Bytes utf8) {
    reserve(utf8.length() + 2);
    bytes[size++] = '"';
    for (int i = 0; i < utf8.length(); i++) {
      byte b = (byte) utf8.at(i);
      if (b >= 0 && b < ' ' || b == '"' || b == '\\') {
        escape(b);
      } else {
        reserve(1);
        bytes[size++] = b;
      }
    }
    reserve(1);
    bytes[size++] = '"';
  }

  private void escape(byte b) {
    reserve(6);
    bytes[size++] = '\\';
    switch (b) {
      case '"', '\\' -> bytes[size++] = b;
      case '\n' -> bytes[size++] = 'n';
      case '\r' -> bytes[size++] = 'r';
      case '\t' -> bytes[size++] = 't';
      default -> {
        bytes[size++] = 'u';
        bytes[size++] = '0';
        bytes[size++] = '0';
        bytes[size++] = HEX[b >> 4];
        bytes[size++] = HEX[b & 0xf];
      }
    }
  }

  private void field(String name) {
    separate();
    quoted(Bytes.utf8(name));
    reserve(1);
    bytes[size++] = ':';
    comma = false;
  }

  private void open(char bracket) {
    separate();
    reserve(1);
    bytes[size++] = (byte) bracket;
    comma = false;
  }

  private void close(char bracket) {
    reserve(1);
    bytes[size++] = (byte) bracket;
    comma = true;
  }

  private void separate() {
    if (comma) {
      reserve(1);
      bytes[size++] = ',';
    }
  }

  private void append(byte[] more) {
    reserve(more.length);
    System.arraycopy(more, 0, bytes, size, more.length);
    size += more.length;
  }

  private void reserve(int more) {
    if (bytes.length - size < more) {
      bytes = Arrays.copyOf(bytes, Math.max(bytes.length * 2, size + more));
    }
  }
}
