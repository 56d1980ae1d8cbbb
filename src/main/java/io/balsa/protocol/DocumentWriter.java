package io.balsa.protocol;

import java.nio.ByteBuffer;
import java.util.List;

/**
 * Encodes documents for an HTTP body. The bytes can be taken at any time, also in the middle of a
 * document, so that a long document can be sent in parts.
 */
public interface DocumentWriter extends JsonWriter {
  /** Names the next value. Use it before code that writes a whole document, to nest that. */
  void name(String name);

  /** Separates the last document from the next one, if the encoding needs that. */
  default void endLine() {}

  /** Returns what was written since the last call, in pieces that must not be modified. */
  List<ByteBuffer> takePieces();

  @Override
  default void object(String name) {
    name(name);
    object();
  }

  @Override
  default void unread(String name) {}
}
