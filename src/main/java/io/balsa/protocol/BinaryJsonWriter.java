package io.balsa.protocol;

import io.balsa.data.ByteWriter;
import io.balsa.data.Bytes;
import io.balsa.data.ProtoWriter;
import io.balsa.mvcc.command.KeyValue;
import io.vertx.core.json.Json;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;

/** Writes documents in the encoding of {@link BinaryJson}, without copying large values. */
public final class BinaryJsonWriter implements DocumentWriter {
  private static final int ROOM_BYTES = 128;
  private static final int DELIMITED = 2; // The wire type. That of a varint is 0.

  private List<ByteBuffer> pieces = new ArrayList<>(1);
  private final ByteWriter tail = new ByteWriter(ROOM_BYTES); // What follows the pieces.

  @Override
  public List<ByteBuffer> takePieces() {
    endPiece();
    List<ByteBuffer> taken = pieces;
    pieces = new ArrayList<>();
    return taken;
  }

  @Override
  public void name(String name) {
    delimited(BinaryJson.NAME, Bytes.utf8(name));
  }

  @Override
  public void object() {
    varint(BinaryJson.OBJECT, 1);
  }

  @Override
  public void endObject() {
    varint(BinaryJson.END, 1);
  }

  @Override
  public void array(String name) {
    name(name);
    varint(BinaryJson.ARRAY, 1);
  }

  @Override
  public void endArray() {
    varint(BinaryJson.END, 1);
  }

  @Override
  public void number(String name, long value) {
    name(name);
    varint(BinaryJson.NUMBER, value);
  }

  @Override
  public void flag(String name, boolean value) {
    name(name);
    varint(BinaryJson.FLAG, value ? 1 : 0);
  }

  @Override
  public void text(String name, String value) {
    name(name);
    text(Bytes.utf8(value));
  }

  @Override
  public void text(Bytes value) {
    delimited(BinaryJson.TEXT, value);
  }

  /** Writes the value's JSON text as bytes, because the encoding has no fractions. */
  @Override
  public void value(String name, Object value) {
    bytes(name, Bytes.wrap(Json.encodeToBuffer(value).getBytes()));
  }

  @Override
  public void absent(String name) {
    name(name);
    varint(BinaryJson.NULL, 1);
  }

  @Override
  public void base64(Bytes value) {
    delimited(BinaryJson.DATA, value);
  }

  @Override
  public void base64(String name, Bytes value) {
    bytes(name, value);
  }

  @Override
  public void bytes(String name, Bytes value) {
    name(name);
    delimited(BinaryJson.DATA, value);
  }

  @Override
  public void item(KeyValue item, boolean keysOnly) {
    ProtoWriter out = ProtoWriter.sharing(ItemProto.capacity(List.of(item), keysOnly));
    ItemProto.write(out, BinaryJson.ITEM, item, keysOnly);
    out.toBuffers().forEach(this::append);
  }

  private void varint(int field, long value) {
    tail.u8(field << 3).varint(value);
  }

  private void delimited(int field, Bytes value) {
    tail.u8(field << 3 | DELIMITED).varint(value.length());
    if (value.length() < ProtoWriter.SHARED_BYTES_MIN) {
      tail.raw(value);
    } else {
      append(value.unsafeBuffer());
    }
  }

  private void append(ByteBuffer piece) {
    if (piece.remaining() < ProtoWriter.SHARED_BYTES_MIN) {
      tail.raw(piece.array(), piece.arrayOffset() + piece.position(), piece.remaining());
    } else {
      endPiece();
      pieces.add(piece);
    }
  }

  private void endPiece() {
    pieces.add(tail.toBytes().unsafeBuffer());
    tail.clear();
  }
}
