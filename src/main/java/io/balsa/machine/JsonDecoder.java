package io.balsa.machine;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonFactoryBuilder;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.core.JsonToken;
import com.fasterxml.jackson.core.StreamReadConstraints;
import com.fasterxml.jackson.core.StreamReadFeature;
import java.io.IOException;
import java.util.regex.Pattern;

/** The input of one decoding. It creates only the classes that the type names or permits. */
final class JsonDecoder {
  private static final int QUOTED_CHARS_MAX = 60;
  private static final Pattern ZERO = Pattern.compile("-?0(\\.0+)?([eE].*)?");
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
  private int depth;

  private JsonDecoder(JsonParser parser, boolean isCommand) {
    this.parser = parser;
    this.isCommand = isCommand;
  }

  static Object decode(byte[] bytes, Class<?> type, boolean isCommand) {
    try (JsonParser parser = FACTORY.createParser(bytes)) {
      if (parser.nextToken() == null) {
        throw new IllegalArgumentException("JSON: empty, expected " + type.getSimpleName());
      }
      Object value = new JsonDecoder(parser, isCommand).value(JsonTypes.of(type));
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

  /** Reads the component or element that begins with the current token. */
  Object nested(JsonType type) throws IOException {
    if (++depth > JsonCodec.DEPTH_MAX) {
      throw new IllegalArgumentException("JSON: nested deeper than " + JsonCodec.DEPTH_MAX);
    }
    Object value = value(type);
    depth--;
    return value;
  }

  private Object value(JsonType type) throws IOException {
    return parser.currentToken() == JsonToken.VALUE_NULL ? type.readNull(this) : type.read(this);
  }

  /**
   * Skips the component that the current token names. In a command it must be unset: otherwise it
   * is a typo, or an option that this code would not honour.
   */
  void skipUnknown(JsonNames<?> known) throws IOException {
    String name = parser.getText();
    JsonToken token = parser.nextToken();
    if (!isCommand) {
      parser.skipChildren();
    } else if (!isUnset(token)) {
      throw found(name, known.expected());
    }
  }

  private boolean isUnset(JsonToken token) throws IOException {
    if (token.isStructStart()) {
      return parser.nextToken().isStructEnd();
    }
    if (token.isNumeric()) {
      return ZERO.matcher(parser.getText()).matches();
    }
    return token == JsonToken.VALUE_STRING
        ? parser.getTextLength() == 0
        : token != JsonToken.VALUE_TRUE;
  }

  void expect(boolean holds, String expected) throws IOException {
    if (!holds) {
      throw wrong(expected);
    }
  }

  IllegalArgumentException wrong(String expected) throws IOException {
    return found(parser.getText(), expected);
  }

  private IllegalArgumentException found(String text, String expected) {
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
