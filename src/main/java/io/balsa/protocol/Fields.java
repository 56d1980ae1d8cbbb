package io.balsa.protocol;

import io.balsa.data.Bytes;
import io.balsa.mvcc.command.Precondition;
import io.vertx.core.json.EncodeException;
import io.vertx.core.json.Json;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.math.BigDecimal;
import java.util.ArrayList;
import java.util.Base64;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/**
 * The fields of one JSON object of a request, each read once by its kind. Whoever reads it must
 * call {@link #end} last: a field that nobody asked for is refused by name.
 */
public class Fields {
  private static final double EXACT_DOUBLES_END = 0x1p53; // From here on, digits may be lost.

  private final String path; // Empty for the body itself.
  private final Map<String, Object> unread;

  /**
   * Fields at {@code path}.
   *
   * @param fields by name, in their order; it is used up
   */
  protected Fields(String path, Map<String, Object> fields) {
    this.path = path;
    this.unread = fields;
  }

  /** The fields of a body. */
  public static Fields of(Bytes body) {
    return of(body, StrictJson.VALUES_MAX);
  }

  /** The fields of a body that may hold more values than others, if {@code valuesMax} is more. */
  public static Fields of(Bytes body, int valuesMax) {
    return of("body", "", StrictJson.parse(body, Math.max(valuesMax, StrictJson.VALUES_MAX)));
  }

  /** The fields of a body in the encoding of {@link BinaryJson}, with the same limit. */
  public static Fields ofBinary(Bytes body, int valuesMax) {
    List<Map<String, Object>> documents =
        BinaryJsonReader.readAll(body, Math.max(valuesMax, StrictJson.VALUES_MAX));
    if (documents.size() != 1) {
      throw ProblemException.invalid("body: " + documents.size() + " documents, expected one");
    }
    return new Fields("", documents.get(0));
  }

  /** The fields of a body that came over the event bus. */
  public static Fields of(JsonObject body) {
    return of("body", "", body);
  }

  /** The fields of a document of this process, in which bytes may be buffers. */
  public static Fields local(JsonObject document) {
    return of(JsonField.encoded(document));
  }

  private static Fields of(String what, String path, Object value) {
    Object object = value instanceof JsonObject json ? json.getMap() : value;
    if (!(object instanceof Map<?, ?> map)) {
      throw wrong(what, value, "an object");
    }
    Map<String, Object> fields = new LinkedHashMap<>();
    map.forEach((name, field) -> fields.put((String) name, field));
    return new Fields(path, fields);
  }

  /** Adds a field that a request has outside of its body, where it is therefore unknown. */
  public Fields withText(String name, String text) {
    if (has(name)) {
      throw unknown(name);
    }
    put(name, text);
    return this;
  }

  /** Where the object stands, for refusals. */
  public String path() {
    return path;
  }

  /** Where a field of the object stands. */
  public String path(String name) {
    return path.isEmpty() ? name : path + "." + name;
  }

  /** Whether the field is there, and not read yet. */
  public boolean has(String name) {
    return unread.containsKey(name);
  }

  /** Whether bytes of this name are there, in either form. */
  public boolean hasBytes(String name) {
    return has(name) || has(name + JsonField.BASE64);
  }

  /** Whether bytes of this name are there in a form that is not text. */
  boolean hasExactBytes(String name) {
    return peek(name) instanceof Bytes || has(name + JsonField.BASE64);
  }

  /** Text. It may be given as its bytes, as a client may give the lease of a condition. */
  public String text(String name) {
    Object value = take(name);
    if (value instanceof Bytes bytes) {
      return bytes.asUtf8().orElseThrow(() -> wrong(path(name), value, "a string"));
    }
    if (value instanceof String text) {
      return text;
    }
    throw wrong(path(name), value, "a string");
  }

  /** One of a few texts. */
  public String choice(String name, List<String> choices) {
    String value = text(name);
    if (!choices.contains(value)) {
      String expected =
          choices.size() == 2
              ? String.join(" or ", choices)
              : "one of " + String.join(" ", choices);
      throw wrong(path(name), value, expected);
    }
    return value;
  }

  /** A whole number in a range. */
  public long number(String name, long least, long most) {
    Object value = take(name);
    Long number = whole(value);
    if (number != null && number >= least && number <= most) {
      return number;
    }
    throw wrong(path(name), value, "a whole number from " + least + " to " + most);
  }

  /** Null if it is none. Some languages write every number with a fraction, as in 1500.0. */
  static Long whole(Object value) {
    if (value instanceof Integer || value instanceof Long) {
      return ((Number) value).longValue();
    }
    if (value instanceof Double real) {
      return real == Math.rint(real) && Math.abs(real) < EXACT_DOUBLES_END
          ? (Long) real.longValue()
          : null;
    }
    try {
      return value instanceof BigDecimal decimal ? (Long) decimal.longValueExact() : null;
    } catch (ArithmeticException e) { // A fraction, or too large.
      return null;
    }
  }

  /** A whole number in a range; {@code otherwise} where the field is missing. */
  public long number(String name, long least, long most, long otherwise) {
    return has(name) ? number(name, least, most) : otherwise;
  }

  /**
   * A whole number in decimal digits.
   *
   * @param what names the text in the refusal
   */
  public static long wholeNumber(String what, String text, long least, long most) {
    boolean good = !text.isEmpty() && text.length() <= 19;
    for (int i = 0; good && i < text.length(); i++) {
      good = text.charAt(i) >= '0' && text.charAt(i) <= '9';
    }
    if (good) {
      long value = Long.parseUnsignedLong(text); // At most 19 digits: fits without a sign.
      if (value >= least && value <= most) {
        return value;
      }
    }
    throw wrong(what, text, "a whole number from " + least + " to " + most);
  }

  /** True or false. */
  public boolean flag(String name) {
    Object value = take(name);
    if (value instanceof Boolean flag) {
      return flag;
    }
    throw wrong(path(name), value, "true or false");
  }

  /** True or false; {@code otherwise} where the field is missing. */
  public boolean flag(String name, boolean otherwise) {
    return has(name) ? flag(name) : otherwise;
  }

  /** An id in hexadecimal. */
  public long id(String name) {
    return HexId.parse(text(name), path(name));
  }

  /** What must hold of the key that is written: {@code ifModRevision} and {@code ifExists}. */
  public Precondition onlyIf() {
    return Precondition.of(
        has("ifModRevision") ? (Long) number("ifModRevision", 0, Long.MAX_VALUE) : null,
        has("ifExists") ? (Boolean) flag("ifExists") : null);
  }

  /** Bytes: as they are, as text, or as base64 in the field of that name with Base64 behind it. */
  public Bytes bytes(String name) {
    if (peek(name) instanceof Bytes) {
      return (Bytes) take(name);
    }
    String encoded = name + JsonField.BASE64;
    if (has(name) && has(encoded)) {
      throw ProblemException.invalid(
          path(name) + " and " + path(encoded) + ": both given, expected one of them");
    }
    if (has(encoded)) {
      String text = text(encoded);
      try {
        return Bytes.wrap(Base64.getDecoder().decode(text));
      } catch (IllegalArgumentException e) {
        throw wrong(path(encoded), text, "base64 (RFC 4648 §4)");
      }
    }
    return utf8(text(name), path(name));
  }

  /** Any JSON value, as JSON text. */
  Bytes json(String name) {
    Object value = take(name);
    try {
      return Bytes.wrap(Json.encodeToBuffer(value).getBytes());
    } catch (EncodeException e) { // Only where the body never was text.
      throw wrong(path(name), value, "only JSON values in it");
    }
  }

  /** A list of texts. */
  public List<String> texts(String name, int sizeMax) {
    List<String> texts = new ArrayList<>();
    List<?> elements = list(name, sizeMax);
    for (int i = 0; i < elements.size(); i++) {
      if (!(elements.get(i) instanceof String text)) {
        throw wrong(path(name) + "[" + i + "]", elements.get(i), "a string");
      }
      texts.add(text);
    }
    return texts;
  }

  /** An object. */
  public Fields object(String name) {
    return of(path(name), path(name), take(name));
  }

  /** A list of objects; empty where the field is missing. */
  public List<Fields> objects(String name) {
    if (!has(name)) {
      return List.of();
    }
    List<Fields> objects = new ArrayList<>();
    List<?> elements = list(name, Integer.MAX_VALUE);
    for (int i = 0; i < elements.size(); i++) {
      String place = path(name) + "[" + i + "]";
      objects.add(of(place, place, elements.get(i)));
    }
    return objects;
  }

  /** The names not read yet, for people. */
  public String names() {
    return unread.isEmpty() ? "no field" : Problem.quote(String.join(", ", unread.keySet()));
  }

  /** Refuses what was not read. */
  public void end() {
    if (!unread.isEmpty()) {
      throw unknown(unread.keySet().iterator().next());
    }
  }

  private ProblemException unknown(String name) {
    return ProblemException.invalid("unknown field " + Problem.quote(path(name)));
  }

  private List<?> list(String name, int sizeMax) {
    Object value = take(name);
    Object array = value instanceof JsonArray json ? json.getList() : value;
    if (!(array instanceof List<?> elements)) {
      throw wrong(path(name), value, "an array");
    }
    if (elements.size() > sizeMax) {
      throw ProblemException.invalid(
          path(name) + ": " + elements.size() + " elements, expected at most " + sizeMax);
    }
    return elements;
  }

  /** Adds a field. */
  protected final void put(String name, Object value) {
    unread.put(name, value);
  }

  /** The names of the fields that are not read yet. */
  protected final Stream<String> unread() {
    return unread.keySet().stream();
  }

  /** The value of a field that is not read yet; null for none. */
  protected final Object peek(String name) {
    return unread.get(name);
  }

  /** Reads a field as it is. */
  protected final Object take(String name) {
    if (!has(name)) {
      throw ProblemException.invalid(path(name) + ": missing");
    }
    return unread.remove(name);
  }

  private static Bytes utf8(String text, String what) {
    checkWellFormed(text, what);
    return Bytes.utf8(text);
  }

  /** Refuses half a surrogate pair, which has no UTF-8 form and would become a '?'. */
  static void checkWellFormed(String text, String what) {
    for (int i = 0; i < text.length(); i++) {
      char c = text.charAt(i);
      if (Character.isSurrogate(c)) {
        boolean pair =
            Character.isHighSurrogate(c)
                && i + 1 < text.length()
                && Character.isLowSurrogate(text.charAt(i + 1));
        if (!pair) {
          throw ProblemException.invalid(
              what + ": unpaired surrogate at character " + i + ", which is not UTF-8");
        }
        i++;
      }
    }
  }

  /** Refuses a value. */
  protected static ProblemException wrong(String what, Object found, String expected) {
    return ProblemException.invalid(what + ": found " + shown(found) + ", expected " + expected);
  }

  private static String shown(Object value) {
    if (value instanceof Map || value instanceof JsonObject) {
      return "an object";
    }
    if (value instanceof List || value instanceof JsonArray) {
      return "an array";
    }
    if (value instanceof Bytes) {
      return "bytes";
    }
    if (value == null || value instanceof Number || value instanceof Boolean) {
      return String.valueOf(value);
    }
    return value instanceof String text
        ? Problem.quote(text)
        : "a " + value.getClass().getSimpleName(); // Only where the body never was text.
  }
}
