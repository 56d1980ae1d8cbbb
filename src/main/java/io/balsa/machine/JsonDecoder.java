package io.balsa.machine;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonFactoryBuilder;
import com.fasterxml.jackson.core.JsonLocation;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.core.JsonStreamContext;
import com.fasterxml.jackson.core.JsonToken;
import com.fasterxml.jackson.core.StreamReadConstraints;
import com.fasterxml.jackson.core.StreamReadFeature;
import io.balsa.data.Text;
import io.balsa.data.TextEncoding;
import java.io.IOException;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;

/** The input of one decoding. It creates only the classes that the type names or permits. */
final class JsonDecoder {
  private static final int QUOTED_CHARS_MAX = 60;
  private static final int WARNINGS_MAX = 10;
  private static final Pattern UNSET =
      Pattern.compile("null|false|\"\"|\\[]|\\{}|-?0(\\.0+)?([eE].*)?");
  // Jackson's messages advise settings, which no sender of a command can change.
  private static final Pattern JACKSON_SWITCHES =
      Pattern.compile(
          ": enable `.*| \\((not recognized as one since|consider enabling) .*|, from `[^`]*`|Source: [^;]*; ");
  private static final JsonFactory FACTORY =
      new JsonFactoryBuilder()
          .enable(StreamReadFeature.STRICT_DUPLICATE_DETECTION)
          // Its table is shared, and what it refuses depends on the names that it has seen.
          .disable(JsonFactory.Feature.CANONICALIZE_FIELD_NAMES)
          // The application can change Jackson's defaults, and the encoder must know the limits.
          .streamReadConstraints(
              StreamReadConstraints.builder()
                  .maxNumberLength(JsonCodec.DIGITS_MAX)
                  .maxNameLength(JsonCodec.KEY_CHARS_MAX)
                  .maxStringLength(JsonCodec.STRING_CHARS_MAX)
                  .maxNestingDepth(2 * (JsonCodec.DEPTH_MAX + 2)) // A variant is two objects.
                  .maxDocumentLength(-1)
                  .build())
          .build();

  final JsonParser parser;
  final boolean isCommand;
  final RecordTracker tracker;
  final boolean isEdited; // Whether the codec has defaults.
  Object defaults; // The default of the value that is being read; null if it has none.
  private final List<String> warnings; // Null unless they are wanted.
  private final byte[] bytes;
  private BitSet soleFields; // By the offsets of their names; null until they are needed.
  private int depth;

  private JsonDecoder(
      byte[] bytes,
      JsonParser parser,
      boolean isCommand,
      RecordTracker tracker,
      Object defaults,
      List<String> warnings) {
    this.bytes = bytes;
    this.parser = parser;
    this.isCommand = isCommand;
    this.tracker = tracker;
    this.isEdited = defaults != null;
    this.defaults = defaults;
    this.warnings = warnings;
  }

  /**
   * Decodes one value.
   *
   * @param defaults null, or see {@link Codec#jsonWithDefaults}
   */
  static Object decode(
      byte[] bytes, Class<?> type, boolean isCommand, RecordTracker tracker, Object defaults) {
    return decode(bytes, type, isCommand, tracker, defaults, null);
  }

  private static Object decode(
      byte[] bytes,
      Class<?> type,
      boolean isCommand,
      RecordTracker tracker,
      Object defaults,
      List<String> warnings) {
    if (defaults != null) {
      checkEncoding(bytes);
    }
    try (JsonParser parser = FACTORY.createParser(bytes)) {
      if (parser.nextToken() == null) {
        throw new IllegalArgumentException("JSON: empty, expected " + type.getSimpleName());
      }
      Object value =
          new JsonDecoder(bytes, parser, isCommand, tracker, defaults, warnings)
              .value(JsonTypes.of(type));
      if (parser.nextToken() != null) {
        throw new IllegalArgumentException("JSON: text after the end of the value");
      }
      return value;
    } catch (JsonProcessingException e) {
      throw new IllegalArgumentException("JSON: " + reason(e), e);
    } catch (IOException e) {
      throw new IllegalArgumentException("JSON: " + e.getMessage(), e); // A wrong encoding.
    }
  }

  /** See {@link Codec#warnings}. */
  static List<String> warnings(byte[] bytes, Class<?> type, Object defaults) {
    List<String> warnings = new ArrayList<>();
    decode(bytes, type, /* isCommand= */ false, RecordTracker.NONE, defaults, warnings);
    return warnings;
  }

  /** Jackson replaces malformed bytes with U+FFFD, which the next update would store. */
  private static void checkEncoding(byte[] bytes) {
    try {
      TextEncoding.decode(bytes);
    } catch (IllegalArgumentException e) {
      throw new IllegalArgumentException("JSON: the text " + e.getMessage(), e);
    }
  }

  private static String reason(JsonProcessingException e) {
    JsonLocation at = e.getLocation();
    return JACKSON_SWITCHES.matcher(String.valueOf(e.getOriginalMessage())).replaceAll("")
        + (at == null ? "" : ", at line " + at.getLineNr() + ", column " + at.getColumnNr());
  }

  /**
   * Reads the component or element that begins with the current token.
   *
   * @param step its name or index; see {@link RecordTracker#enter}
   * @param ownDefault its default; null if it has none
   */
  Object nested(JsonType type, Object step, Object ownDefault) throws IOException {
    if (++depth > JsonCodec.DEPTH_MAX) {
      throw new IllegalArgumentException("JSON: nested deeper than " + JsonCodec.DEPTH_MAX);
    }
    tracker.enter(step);
    defaults = ownDefault;
    boolean dropsDefault =
        parser.currentToken() == JsonToken.VALUE_NULL
            && ownDefault != null
            && !(ownDefault instanceof Optional);
    if (dropsDefault) {
      warn("found null, but the default is not null: omit the component to get its default");
    }
    // Another version of the record may have stored a null where this one has a primitive.
    Object value = dropsDefault && type.isPrimitive() ? ownDefault : value(type);
    tracker.leave();
    depth--;
    return value;
  }

  private Object value(JsonType type) throws IOException {
    return parser.currentToken() == JsonToken.VALUE_NULL ? type.readNull(this) : type.read(this);
  }

  /**
   * Skips the component that the current token names. In a command it must be unset: otherwise it
   * is a typo, or an option that this code would not honour.
   *
   * @param removed the names of the components that the tracker must not keep
   */
  void skipUnknown(JsonNames<?> known, Set<String> removed) throws IOException {
    String name = parser.getText();
    parser.nextToken();
    String json = copyValue();
    boolean isSet = !UNSET.matcher(json).matches();
    if (isCommand && isSet) {
      throw found(name, known.expected());
    }
    if (isSet) {
      warn("ignoring a component that this code does not know");
    }
    if (!removed.contains(name)) {
      tracker.unknownComponent(name, json, isSet);
    }
  }

  /** Returns the text of the value that begins with the current token. Numbers keep each digit. */
  private String copyValue() throws IOException {
    JsonEncoder copy = new JsonEncoder(/* isStrict= */ false, RecordTracker.NONE);
    int open = 0;
    for (JsonToken token = parser.currentToken(); ; token = parser.nextToken()) {
      if (open > 0 && !token.isStructEnd()) {
        copy.separate();
      }
      if (token == JsonToken.FIELD_NAME || token == JsonToken.VALUE_STRING) {
        copy.string(parser.getText(), JsonCodec.STRING_CHARS_MAX);
        copy.json.append(token == JsonToken.FIELD_NAME ? ":" : "");
      } else {
        copy.json.append(parser.getText());
      }
      open += token.isStructStart() ? 1 : token.isStructEnd() ? -1 : 0;
      if (open == 0) {
        return copy.json.toString();
      }
    }
  }

  /** Returns whether the current field is the only one of its object, and holds an object. */
  boolean isSoleFieldWithObject() throws IOException {
    if (soleFields == null) {
      soleFields = findSoleFields();
    }
    return soleFields.get(offset(parser));
  }

  /** The parser cannot look ahead. One pass answers for all fields, which keeps the time linear. */
  private BitSet findSoleFields() throws IOException {
    BitSet found = new BitSet();
    try (JsonParser ahead = FACTORY.createParser(bytes)) {
      for (JsonToken token = ahead.nextToken(); token != null; token = ahead.nextToken()) {
        JsonStreamContext object = ahead.getParsingContext();
        if (token == JsonToken.FIELD_NAME && object.getCurrentIndex() == 0) {
          int first = offset(ahead);
          object.setCurrentValue(first);
          found.set(first, ahead.nextToken() == JsonToken.START_OBJECT);
        } else if (token == JsonToken.FIELD_NAME) {
          found.clear((Integer) object.getCurrentValue());
        }
      }
    }
    return found;
  }

  private static int offset(JsonParser parser) {
    JsonLocation token = parser.currentTokenLocation(); // It counts either characters or bytes.
    return Math.toIntExact(Math.max(token.getCharOffset(), token.getByteOffset()));
  }

  void expect(boolean holds, String expected) throws IOException {
    if (!holds) {
      throw wrong(expected);
    }
  }

  void expectToken(JsonToken token, String expected) throws IOException {
    if (parser.currentToken() != token) {
      throw wrongKind(expected);
    }
  }

  /** Refuses the kind of the current token. For example, {@code "5"} is not a number. */
  IllegalArgumentException wrongKind(String expected) throws IOException {
    String kind = parser.currentToken() == JsonToken.VALUE_STRING ? "the string " : "";
    return refusal("found " + kind + quoted(parser.getText()) + ", expected " + expected);
  }

  IllegalArgumentException wrong(String expected) throws IOException {
    return found(parser.getText(), expected);
  }

  IllegalArgumentException found(String text, String expected) {
    return refusal("found " + quoted(text) + ", expected " + expected);
  }

  /**
   * Refuses two fields that exclude each other, such as two variants. The current token is a field
   * or the end of their object.
   *
   * @param surplus the field that the advice offers to remove first
   */
  IllegalArgumentException conflict(String kept, String surplus) {
    String reason =
        Text.format(
            "found both %s and %s, expected only one of them", quoted(surplus), quoted(kept));
    if (isCommand) {
      return refusal(reason);
    }
    JsonStreamContext around = parser.getParsingContext();
    around = parser.currentToken() == JsonToken.FIELD_NAME ? around.getParent() : around;
    String path = "";
    String end = ":null}";
    for (; around.inObject(); around = around.getParent()) {
      path = "{" + JsonEncoder.quoted(around.getCurrentName()) + ":" + path;
      end += "}";
    }
    if (!around.inRoot()) {
      return refusal(reason + ": write the whole list again without one");
    }
    // Only the operator knows which of the two has the current data.
    return refusal(
        Text.format(
            "%s: to remove %s, apply the merge patch %s; to remove %s instead, apply %s",
            reason,
            quoted(surplus),
            path + "{" + JsonEncoder.quoted(surplus) + end,
            quoted(kept),
            path + "{" + JsonEncoder.quoted(kept) + end));
  }

  private static String quoted(String text) {
    boolean isLong = text.length() > QUOTED_CHARS_MAX;
    return "'" + (isLong ? text.substring(0, QUOTED_CHARS_MAX) + "..." : text) + "'";
  }

  IllegalArgumentException refusal(String reason) {
    return new IllegalArgumentException(place() + reason);
  }

  void warn(String reason) {
    if (warnings != null && warnings.size() < WARNINGS_MAX) {
      warnings.add(place() + reason);
    }
  }

  private String place() {
    String path = parser.getParsingContext().pathAsPointer().toString();
    return path.isEmpty() ? "JSON: " : "JSON at " + path + ": ";
  }
}
