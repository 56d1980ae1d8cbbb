package io.balsa.protocol;

import io.balsa.data.Bytes;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;

/** Names what stands at the place where a body stops being JSON. */
final class JsonMistake {
  private static final int SHOWN_BYTES_MAX = 16;

  private JsonMistake() {}

  /** What is found at {@code offset}, to follow the word "found". */
  static String at(Bytes body, long offset) {
    ByteBuffer bytes = body.unsafeBuffer().slice();
    if (offset < 0 || offset >= bytes.limit()) {
      return "the end of the body";
    }
    int at = (int) offset;
    byte found = bytes.get(at);
    if ((found == '}' || found == ']') && followsComma(bytes, at)) {
      return "a trailing comma";
    }
    if (found == '/' || found == '#') {
      return "a comment";
    }
    if (found == '\'') {
      return "a single quote, expected double quotes";
    }
    if (found >= 0 && found < ' ') {
      return "a line break or control character that is not escaped";
    }
    bytes.position(at).limit(Math.min(bytes.limit(), at + SHOWN_BYTES_MAX));
    return Problem.quote(
        StandardCharsets.UTF_8.decode(bytes).toString().lines().findFirst().orElseThrow());
  }

  private static boolean followsComma(ByteBuffer bytes, int at) {
    int before = at - 1;
    while (before >= 0 && Character.isWhitespace(bytes.get(before))) {
      before--;
    }
    return before >= 0 && bytes.get(before) == ',';
  }
}
