package io.balsa.config;

import io.balsa.data.Text;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;

/** Reads the cluster secrets from their setting or their file. No message quotes one. */
final class SecretSetting {
  static final String COMMAND = "openssl rand -base64 32";

  // Whoever connects can guess offline.
  private static final int CHARACTERS_MIN = 32;
  private static final int SECRETS_MAX = 8;
  private static final int FILE_BYTES_MAX = 64 << 10;
  // Files that were concatenated may have a byte-order mark each.
  private static final Pattern SEPARATOR = Pattern.compile("[,\\r\\n\\uFEFF]");

  private SecretSetting() {}

  /** The one setting that has the secrets. */
  static Optional<Setting> source(Settings settings) throws BadSettingException {
    Optional<Setting> text = settings.given(Flag.CLUSTER_SECRET);
    Optional<Setting> file = settings.given(Flag.CLUSTER_SECRET_FILE);
    if (text.isPresent() && file.isPresent()) {
      throw text.get().refused("cannot be combined with " + file.get().origin());
    }
    return text.or(() -> file);
  }

  /** In the order given; empty if neither setting is. */
  static List<String> read(Settings settings) throws BadSettingException {
    Setting source = source(settings).orElse(null);
    if (source == null) {
      return List.of();
    }
    String text = settings.given(Flag.CLUSTER_SECRET).isPresent() ? source.value() : file(source);
    List<String> secrets =
        SEPARATOR
            .splitAsStream(text)
            .map(Settings::unquoted)
            .filter(each -> !each.isEmpty())
            .toList();
    if (secrets.isEmpty() || secrets.size() > SECRETS_MAX) {
      throw refused(
          source, Text.format("must have 1 to %d secrets, not %d", SECRETS_MAX, secrets.size()));
    }
    for (int i = 0; i < secrets.size(); i++) {
      String which = secrets.size() == 1 ? "the secret" : "secret " + (i + 1);
      if (secrets.get(i).chars().anyMatch(Character::isISOControl)) {
        throw refused(source, which + " must be text without control characters");
      }
      if (secrets.get(i).length() < CHARACTERS_MIN) {
        throw refused(
            source,
            Text.format("%s must have at least %d random characters", which, CHARACTERS_MIN));
      }
    }
    return secrets;
  }

  private static String file(Setting file) throws BadSettingException {
    try {
      return TextFile.read(file, FILE_BYTES_MAX);
    } catch (BadSettingException e) {
      throw new BadSettingException(e.getMessage() + "; make a secret with \"" + COMMAND + "\"");
    }
  }

  private static BadSettingException refused(Setting source, String rule) {
    return source.refused(rule + "; make one with \"" + COMMAND + "\"");
  }
}
