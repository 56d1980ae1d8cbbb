package io.balsa.config;

import io.balsa.data.Text;
import io.balsa.names.Typos;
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
 * <p>Programs may pass their whole configuration, so a client ignores an unknown key, unless the
 * key resembles an option that is absent.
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
      return shortValue == null ? defaultMillis : shortMillis(name, shortValue);
    }
    if (shortValue != null) {
      LOG.warn("ignored option {}: {} is the same option, and takes precedence", name, fullName);
    }
    return value instanceof Number number ? number.longValue() : parseMillis(fullName, value);
  }

  /** The short name has no unit, so a small plain number may be meant as seconds. */
  private static long shortMillis(String name, Object value) {
    long ambiguousMax = MemberConfig.REQUEST_TIMEOUT_MAX.toSeconds();
    if (setting(name, value).plainNumber().filter(number -> number <= ambiguousMax).isPresent()) {
      throw invalid(name, value, "must be given with a unit, such as ms or s");
    }
    return parseMillis(name, value);
  }

  private static long parseMillis(String name, Object value) {
    try {
      return setting(name, value).millis(Duration.ofMillis(1), TEXT_DURATION_MAX);
    } catch (BadSettingException e) {
      throw new IllegalArgumentException(e.getMessage(), e);
    }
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
   * Refuses an unknown key that resembles an absent option, whose default would silently apply.
   * Call it after all options have been read. The options of a member pass, because a member and a
   * client may share their JSON.
   */
  public void refuseMisspeltKeys() {
    for (String key : json.keySet()) {
      Optional<String> meant = resembledOption(key).filter(this::isAbsent);
      if (meant.isPresent() && json.get(key) != null) {
        throw new IllegalArgumentException(
            Text.format(
                "unknown option %s, did you mean %s? If the key has another purpose, leave it out of the client's options",
                BadSettingException.quoted(key), meant.get()));
      }
    }
  }

  private Optional<String> resembledOption(String key) {
    if (knownNames.contains(key) || isMemberOption(key)) {
      return Optional.empty();
    }
    String word = simplified(key);
    List<String> simplified = knownNames.stream().map(JsonOptions::simplified).toList();
    return Typos.nearest(word, simplified)
        .filter(nearest -> nearest.regionMatches(0, word, 0, 1)) // "feeds" is no typo of "seeds".
        .map(nearest -> knownNames.get(simplified.indexOf(nearest)))
        // A duration's unit is often left out or changed, as in "ttl" for "ttlSeconds".
        .or(() -> knownNames.stream().filter(name -> stem(name).equals(stem(key))).findFirst());
  }

  /** A duration has two names, with and without its unit. */
  private boolean isAbsent(String option) {
    return knownNames.stream()
        .noneMatch(name -> stem(name).equals(stem(option)) && json.get(name) != null);
  }

  private static String stem(String name) {
    return simplified(name).replaceFirst("(millis|ms|seconds)$", "");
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
