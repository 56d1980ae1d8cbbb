package io.balsa.machine;

import io.balsa.data.Text;
import java.nio.charset.StandardCharsets;
import java.util.Comparator;
import java.util.HexFormat;

/** The output of one encoding, without spaces. A strict one refuses what cannot be read back. */
final class JsonEncoder {
  final StringBuilder json = new StringBuilder(64);
  final boolean isStrict;
  final RecordTracker tracker;
  String component; // The innermost one that is being written, or null.
  private int depth;

  JsonEncoder(boolean isStrict, RecordTracker tracker) {
    this.isStrict = isStrict;
    this.tracker = tracker;
  }

  static byte[] encode(Object value, boolean isStrict) {
    return encode(value, isStrict, RecordTracker.NONE);
  }

  static byte[] encode(Object value, boolean isStrict, RecordTracker tracker) {
    JsonEncoder out = new JsonEncoder(isStrict, tracker);
    if (value == null) {
      out.json.append("null");
    } else {
      out.undeclared(value);
    }
    return out.json.toString().getBytes(StandardCharsets.UTF_8);
  }

  static String quoted(String text) {
    JsonEncoder out = new JsonEncoder(/* isStrict= */ false, RecordTracker.NONE);
    out.string(text, JsonCodec.KEY_CHARS_MAX);
    return out.json.toString();
  }

  /**
   * Writes a component or an element.
   *
   * @param step its name or index; see {@link RecordTracker#enter}
   */
  void nested(JsonType declared, Object value, Object step) {
    if (++depth > JsonCodec.DEPTH_MAX) {
      throw refusal("nested deeper than " + JsonCodec.DEPTH_MAX);
    }
    tracker.enter(step);
    value(declared, value);
    tracker.leave();
    depth--;
  }

  void value(JsonType declared, Object value) {
    if (value == null) {
      json.append("null");
    } else if (declared.raw.isInstance(value)) {
      declared.write(this, value);
    } else {
      unreadable(
          value, "found a " + value.getClass().getName() + ", expected " + declared.raw.getName());
    }
  }

  /** Handles a value that its declared type cannot read. An HTTP client can still read it. */
  void unreadable(Object value, String reason) {
    if (isStrict) {
      throw refusal(reason);
    }
    undeclared(value);
  }

  /** Writes a value by its own class. */
  void undeclared(Object value) {
    JsonType type = JsonTypes.ofValue(value);
    if (type instanceof JsonType.Unsupported unsupported) {
      throw refusal(unsupported.reason);
    }
    type.write(this, value);
  }

  /** Writes the comma before any but the first element of an array or object. */
  void separate() {
    char last = json.charAt(json.length() - 1);
    if (last != '[' && last != '{' && last != ':') {
      json.append(',');
    }
  }

  /** Writes a number or a boolean. */
  void literal(String text) {
    if (text.length() > JsonCodec.DIGITS_MAX) {
      checkLimit(text.chars().filter(Character::isDigit).count(), JsonCodec.DIGITS_MAX, "digits");
    }
    json.append(text);
  }

  void string(String text, int charsMax) {
    checkLimit(text.length(), charsMax, "characters");
    json.append('"');
    for (int i = 0; i < text.length(); ) {
      int c = text.codePointAt(i);
      i += Character.charCount(c);
      if (c == '"' || c == '\\') {
        json.append('\\').append((char) c);
      } else if (c < ' ' || (c >= Character.MIN_SURROGATE && c <= Character.MAX_SURROGATE)) {
        json.append("\\u").append(HexFormat.of().toHexDigits((char) c));
      } else {
        json.appendCodePoint(c);
      }
    }
    json.append('"');
  }

  private void checkLimit(long count, int max, String unit) {
    if (isStrict && count > max) {
      throw refusal(Text.format("found %d %s, expected at most %d", count, unit, max));
    }
  }

  void checkOrder(Comparator<?> comparator) {
    if (isStrict && comparator != null && !comparator.equals(Comparator.naturalOrder())) {
      throw refusal("a comparator cannot be stored: use the natural order, or a list");
    }
  }

  IllegalArgumentException refusal(String reason) {
    return new IllegalArgumentException(
        (component == null ? "JSON: " : "JSON at " + component + ": ") + reason);
  }
}
