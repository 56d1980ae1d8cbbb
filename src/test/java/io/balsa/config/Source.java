package io.balsa.config;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.Map;
import java.util.stream.Collectors;

/**
 * Passes settings to a member through each possible source, so that tests can try the same text
 * with all of them. Spring passes its properties as options.
 */
enum Source {
  FLAGS,
  VARIABLES,
  YAML,
  OPTIONS;

  static final Instant NOW = Instant.parse("2027-01-04T23:30:00Z");

  /**
   * Reads a configuration through this source.
   *
   * @param directory where the YAML file is written
   */
  MemberConfig read(Map<Flag, String> typed, Path directory)
      throws BadSettingException, IOException {
    return MadeUpHost.config(settings(typed, directory), NOW);
  }

  private Settings settings(Map<Flag, String> typed, Path directory)
      throws BadSettingException, IOException {
    return switch (this) {
      case FLAGS -> Settings.of(typed, Map.of());
      case VARIABLES ->
          Settings.of(
              Map.of(),
              typed.keySet().stream().collect(Collectors.toMap(Flag::variable, typed::get)));
      case YAML -> {
        Path file = directory.resolve("balsa.yaml");
        Files.write(
            file,
            typed.keySet().stream()
                .map(flag -> flag.key() + ": " + scalar(typed.get(flag)))
                .toList());
        yield Settings.of(Map.of(Flag.CONFIG_FILE, file.toString()), Map.of());
      }
      case OPTIONS -> Settings.embedded(typed);
    };
  }

  /** Escapes every character, so that the YAML parser returns exactly this text. */
  private static String scalar(String text) {
    return text.chars()
        .mapToObj(c -> "\\u" + Integer.toHexString(0x10000 + c).substring(1))
        .collect(Collectors.joining("", "\"", "\""));
  }
}
