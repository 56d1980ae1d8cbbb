package io.balsa.protocol;

import io.balsa.data.Bytes;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.regex.Pattern;

/** Names what stands at the place where a body stops being JSON. */
final class JsonMistake {
  private static final int SHOWN_BYTES_MAX = 16;
  private static final Pattern NO_NUMBER = Pattern.compile("[+-]?(NaN|Infinity|INF)");

  private JsonMistake() {}

  /** What is found at {@code offset}, to follow the word "found". */
  static String at(Bytes body, long offset) {
    ByteBuffer bytes = body.unsafeBuffer().slice();
    String word = offset < 0 || offset > bytes.limit() ? "" : wordBefore(bytes, (int) offset);
    if (NO_NUMBER.matcher(word).matches()) {
      return Problem.quote(word) + ", which is not a JSON number";
    }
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

  /** The parser reports NaN and Infinity at their end. Empty inside a string. */
  private static String wordBefore(ByteBuffer bytes, int end) {
    boolean isInString = false;
    boolean isEscaped = false;
    int start = 0;
    for (int i = 0; i < end; i++) {
      byte each = bytes.get(i);
      isInString ^= each == '"' && !isEscaped;
      isEscaped = each == '\\' && !isEscaped;
      if (isInString || !(Character.isLetter(each) || each == '-' || each == '+')) {
        start = i + 1;
      }
    }
    int length = Math.min(end - start, SHOWN_BYTES_MAX);
    return StandardCharsets.UTF_8.decode(bytes.slice(start, length)).toString();
  }

  private static boolean followsComma(ByteBuffer bytes, int at) {
    int before = at - 1;
    while (before >= 0 && Character.isWhitespace(bytes.get(before))) {
      before--;
    }
    return before >= 0 && bytes.get(before) == ',';
  }
}
