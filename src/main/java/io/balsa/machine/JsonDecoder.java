package io.balsa.machine;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonFactoryBuilder;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.core.JsonToken;
import com.fasterxml.jackson.core.StreamReadConstraints;
import com.fasterxml.jackson.core.StreamReadFeature;
import java.io.IOException;
import java.util.Set;
import java.util.regex.Pattern;

/** The input of one decoding. It creates only the classes that the type names or permits. */
final class JsonDecoder {
  private static final int QUOTED_CHARS_MAX = 60;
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
  private int depth;

  private JsonDecoder(
      JsonParser parser, boolean isCommand, RecordTracker tracker, Object defaults) {
    this.parser = parser;
    this.isCommand = isCommand;
    this.tracker = tracker;
    this.isEdited = defaults != null;
    this.defaults = defaults;
  }

  /**
   * Decodes one value.
   *
   * @param defaults null, or see {@link Codec#jsonWithDefaults}
   */
  static Object decode(
      byte[] bytes, Class<?> type, boolean isCommand, RecordTracker tracker, Object defaults) {
    try (JsonParser parser = FACTORY.createParser(bytes)) {
      if (parser.nextToken() == null) {
        throw new IllegalArgumentException("JSON: empty, expected " + type.getSimpleName());
      }
      Object value =
          new JsonDecoder(parser, isCommand, tracker, defaults).value(JsonTypes.of(type));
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

  private static String reason(JsonProcessingException e) {
    return JACKSON_SWITCHES.matcher(String.valueOf(e.getOriginalMessage())).replaceAll("");
  }

  /**
   * Reads the component or element that begins with the current token.
   *
   * @param step its name or index; see {@link RecordTracker#enter}
   */
  Object nested(JsonType type, Object step) throws IOException {
    if (++depth > JsonCodec.DEPTH_MAX) {
      throw new IllegalArgumentException("JSON: nested deeper than " + JsonCodec.DEPTH_MAX);
    }
    tracker.enter(step);
    Object value = value(type);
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

  void expect(boolean holds, String expected) throws IOException {
    if (!holds) {
      throw wrong(expected);
    }
  }

  IllegalArgumentException wrong(String expected) throws IOException {
    return found(parser.getText(), expected);
  }

  IllegalArgumentException found(String text, String expected) {
    String quoted =
        text.length() > QUOTED_CHARS_MAX ? text.substring(0, QUOTED_CHARS_MAX) + "..." : text;
    return refusal("found '" + quoted + "', expected " + expected);
  }

  IllegalArgumentException refusal(String reason) {
    String path = parser.getParsingContext().pathAsPointer().toString();
    return new IllegalArgumentException(
        (path.isEmpty() ? "JSON: " : "JSON at " + path + ": ") + reason);
  }
}
