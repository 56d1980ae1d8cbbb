package io.balsa.protocol;

import io.balsa.data.Bytes;
import java.util.Optional;

/**
 * A machine's result that is JSON. Only its bytes tell, because a reply does not name the codec.
 *
 * @param value a map, list, string, number, boolean or null
 */
public record JsonResult(Object value) {
  /** Empty if the bytes are not one JSON value in UTF-8. */
  public static Optional<JsonResult> of(Bytes result) {
    // The parser would take bytes with zeros at the start for UTF-16 or UTF-32.
    boolean isWide = result.length() > 1 && (result.at(0) == 0 || result.at(1) == 0);
    if (isWide || !JsonText.isText(result)) {
      return Optional.empty();
    }
    try {
      return Optional.of(new JsonResult(StrictJson.parse(result, StrictJson.VALUES_MAX)));
    } catch (ProblemException notJson) {
      return Optional.empty();
    }
  }
}
