package io.balsa.config;

import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Reads the JSON options of a client, and accepts the same spellings as a member's options. A null
 * value selects the default. An invalid value causes an {@link IllegalArgumentException} that names
 * the option.
 *
 * <p>Unlike a member, a client never refuses an unknown key, because programs may pass their whole
 * configuration.
 */
public final class JsonOptions {
  private static final Logger LOG = LoggerFactory.getLogger(JsonOptions.class);

  private static final Duration TEXT_DURATION_MAX = Duration.ofDays(1);
  private static final long MILLIS_PER_SECOND = 1_000;

  private final Map<String, Object> json = new LinkedHashMap<>();
  private final List<String> knownNames = new ArrayList<>();

  /** Creates a reader of the fields of a JSON object. */
  public JsonOptions(Iterable<Map.Entry<String, Object>> fields) {
    fields.forEach(field -> json.put(field.getKey(), field.getValue()));
  }

  /** Reads a text exactly as it is given, such as a password. Returns null if it is absent. */
  public String text(String name) {
    Object value = value(name);
    return value == null ? null : value.toString();
  }

  /** Reads a file name, without the quotes around it. Returns null if it is absent. */
  public String file(String name) {
    String text = text(name);
    return text == null ? null : Spelling.withoutQuotes(text);
  }

  /** Reads an array of addresses, or a text in which commas or spaces separate them. */
  public Optional<List<String>> addresses(String name) {
    Object value = value(name);
    if (value == null) {
      return Optional.empty();
    }
    List<String> addresses = new ArrayList<>();
    for (Object item : value instanceof Iterable<?> items ? items : List.of(value)) {
      if (!(item instanceof CharSequence)) {
        throw invalid(name, value, "must be an array of strings, or one string with commas");
      }
      Stream.of(Spelling.withoutQuotes(item.toString()).split("[,\\s]+"))
          .filter(address -> !address.isEmpty())
          .forEach(addresses::add);
    }
    return Optional.of(List.copyOf(addresses));
  }

  /**
   * Reads a duration in milliseconds, from a number or a text such as {@code "7s"}. The option is
   * called {@code name + "Millis"}, or just {@code name}, as in a member's options.
   */
  public long millis(String name, long defaultMillis) {
    String fullName = name + "Millis";
    Object value = value(fullName);
    Object shortValue = value(name);
    if (value == null) {
      return shortValue == null ? defaultMillis : shortMillis(name, shortValue, defaultMillis);
    }
    if (shortValue != null) {
      LOG.warn("ignored option {}: {} is the same option, and takes precedence", name, fullName);
    }
    try {
      return value instanceof Number number ? number.longValue() : parseMillis(fullName, value);
    } catch (BadSettingException e) {
      throw new IllegalArgumentException(e.getMessage(), e);
    }
  }

  /**
   * Releases up to 0.9.0 ignore the short name, so a program may use that key for a purpose of its
   * own. A value that is invalid, or that may mean seconds, is therefore ignored with a warning.
   */
  private static long shortMillis(String name, Object value, long defaultMillis) {
    Setting setting = setting(name, value);
    long ambiguousMax = MemberConfig.REQUEST_TIMEOUT_MAX.toSeconds();
    if (setting.plainNumber().filter(number -> number <= ambiguousMax).isPresent()) {
      LOG.warn("ignored option {}", setting.remark("has no unit; add one, such as ms or s"));
      return defaultMillis;
    }
    try {
      return parseMillis(name, value);
    } catch (BadSettingException e) {
      LOG.warn("ignored option {}", e.getMessage());
      return defaultMillis;
    }
  }

  private static long parseMillis(String name, Object value) throws BadSettingException {
    return setting(name, value).millis(Duration.ofMillis(1), TEXT_DURATION_MAX);
  }

  /** Reads a duration in seconds, from a number or a text such as {@code "10"} or {@code "1m"}. */
  public long seconds(String name, long defaultSeconds) {
    Object value = value(name);
    if (value == null) {
      return defaultSeconds;
    }
    if (value instanceof Number number) {
      return number.longValue();
    }
    long millis = setting(name, value).durationMillis(MILLIS_PER_SECOND);
    if (millis <= 0 || millis % MILLIS_PER_SECOND != 0) {
      throw invalid(name, value, "must be a whole number of seconds, at least 1, such as 10 or 1m");
    }
    return millis / MILLIS_PER_SECOND;
  }

  /**
   * Warns of each unknown key that resembles an option. Call it after all options have been read.
   * The options of a member cause no warning, because a member and a client may share their JSON.
   */
  public void warnOfMisspeltKeys() {
    List<String> simplified = knownNames.stream().map(JsonOptions::simplified).toList();
    for (String key : json.keySet()) {
      if (!knownNames.contains(key) && !isMemberOption(key)) {
        Flag.nearest(simplified(key), simplified)
            .map(nearest -> knownNames.get(simplified.indexOf(nearest)))
            .ifPresent(
                name ->
                    LOG.warn(
                        "ignored unknown option {}, did you mean {}?",
                        BadSettingException.quoted(key),
                        name));
      }
    }
  }

  private static boolean isMemberOption(String key) {
    return Stream.of(Flag.values()).anyMatch(flag -> flag.property().equals(key));
  }

  private static String simplified(String name) {
    return name.toLowerCase(Locale.ROOT).replaceAll("[-_.]", "");
  }

  private Object value(String name) {
    knownNames.add(name);
    return json.get(name);
  }

  private static Setting setting(String name, Object value) {
    return new Setting(name, Spelling.withoutQuotes(value.toString()), true);
  }

  private static IllegalArgumentException invalid(String name, Object value, String rule) {
    return new IllegalArgumentException(setting(name, value).remark(rule));
  }
}
