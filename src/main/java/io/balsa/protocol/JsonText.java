package io.balsa.protocol;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonFactoryBuilder;
import com.fasterxml.jackson.core.JsonGenerator;
import io.balsa.data.Bytes;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.json.Json;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.util.Base64;
import java.util.List;
import java.util.function.Consumer;

/**
 * Writes JSON text in UTF-8 with Jackson's generator, and raw text between documents.
 *
 * <p>The generator has 16 KiB of buffers. It returns them to Jackson's pool when the text is taken
 * between two documents, so a stream that may stay idle must not stop within a document.
 */
public final class JsonText implements DocumentWriter {
  private static final JsonFactory FACTORY =
      new JsonFactoryBuilder().rootValueSeparator("").build();

  private final Output text = new Output();
  private JsonGenerator generator; // Null until something is written.

  private interface Step {
    void writeTo(JsonGenerator json) throws IOException;
  }

  /** Keeps no array after a part has been taken, because no memory budget would cover it. */
  private static final class Output extends ByteArrayOutputStream {
    private static final byte[] EMPTY = {};

    Output() {
      super(0);
    }

    byte[] take() {
      byte[] taken = count == buf.length ? buf : toByteArray();
      buf = EMPTY;
      count = 0;
      return taken;
    }
  }

  /** One document. */
  public static Buffer of(Consumer<JsonWriter> document) {
    JsonText text = new JsonText();
    document.accept(text);
    return text.take();
  }

  /** The number of bytes that {@link #take} would give. */
  public int size() {
    return text.size() + (generator == null ? 0 : generator.getOutputBuffered());
  }

  /** What was written since the last time. */
  public Buffer take() {
    return Buffer.buffer(takeArray());
  }

  @Override
  public List<ByteBuffer> takePieces() {
    return List.of(ByteBuffer.wrap(takeArray()));
  }

  private byte[] takeArray() {
    write(JsonGenerator::flush);
    if (generator.getOutputContext().inRoot()) {
      write(JsonGenerator::close);
      generator = null;
    }
    return text.take();
  }

  /** Text as it is, outside of any document. */
  public void raw(String raw) {
    write(json -> json.writeRaw(raw));
  }

  @Override
  public void endLine() {
    raw("\n");
  }

  @Override
  public void name(String name) {
    write(json -> json.writeFieldName(name));
  }

  @Override
  public void object() {
    write(JsonGenerator::writeStartObject);
  }

  @Override
  public void endObject() {
    write(JsonGenerator::writeEndObject);
  }

  @Override
  public void array(String name) {
    write(json -> json.writeArrayFieldStart(name));
  }

  @Override
  public void endArray() {
    write(JsonGenerator::writeEndArray);
  }

  @Override
  public void number(String name, long value) {
    write(json -> json.writeNumberField(name, value));
  }

  @Override
  public void flag(String name, boolean value) {
    write(json -> json.writeBooleanField(name, value));
  }

  @Override
  public void value(String name, Object value) {
    name(name);
    write(json -> json.writeRawValue(Json.encode(value)));
  }

  @Override
  public void absent(String name) {
    write(json -> json.writeNullField(name));
  }

  @Override
  public void text(String name, String value) {
    name(name);
    text(value);
  }

  /** An element of an array. */
  public void text(String value) {
    text(Bytes.utf8(value));
  }

  @Override
  public void text(Bytes value) {
    ByteBuffer utf8 = value.unsafeBuffer();
    write(json -> json.writeUTF8String(utf8.array(), utf8.position(), utf8.remaining()));
  }

  @Override
  public void bytes(String name, Bytes value) {
    if (isText(value)) {
      name(name);
      text(value);
    } else {
      name(name + JsonField.BASE64);
      base64(value);
    }
  }

  @Override
  public void base64(Bytes value) {
    // The JDK's encoder is several times as fast as Jackson's.
    ByteBuffer encoded = Base64.getEncoder().encode(value.unsafeBuffer());
    write(json -> json.writeRawUTF8String(encoded.array(), 0, encoded.remaining()));
  }

  private void write(Step step) {
    try {
      if (generator == null) {
        generator = FACTORY.createGenerator(text);
      }
      step.writeTo(generator);
    } catch (IOException e) { // Only for calls in the wrong order: the output is in memory.
      throw new UncheckedIOException(e);
    }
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
}
