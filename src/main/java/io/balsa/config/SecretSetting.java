package io.balsa.config;

import io.balsa.data.Text;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Reads and validates the cluster secrets, with which members authenticate each other. They come
 * from {@code cluster-secret} or {@code cluster-secret-file}. Error messages never quote a secret.
 */
final class SecretSetting {
  static final String COMMAND = "openssl rand -base64 32";

  // A secret must be long, because anyone who can connect can then test guesses offline.
  private static final int CHARACTERS_MIN = 32;
  private static final int SECRETS_MAX = 8;
  private static final int FILE_BYTES_MAX = 64 << 10;
  static final String REMEDY =
      "; make a secret with \"" + COMMAND + "\", and rotate a running cluster to it";

  private SecretSetting() {}

  /**
   * The parsed secrets, and the problems that were found in them.
   *
   * @param current the secrets, in the order given
   * @param mistakes see {@link SettingsReview#mistakes}
   * @param doubts see {@link SettingsReview#doubts}
   */
  record Secrets(List<String> current, List<String> mistakes, List<String> doubts) {
    @Override
    public String toString() {
      return "Secrets[" + current.size() + "]";
    }
  }

  /** Returns whichever of the two secret settings is given, and throws if both are. */
  static Optional<Setting> source(Settings settings) throws BadSettingException {
    Optional<Setting> text = settings.given(Flag.CLUSTER_SECRET);
    Optional<Setting> file = settings.given(Flag.CLUSTER_SECRET_FILE);
    if (text.isPresent() && file.isPresent()) {
      throw text.get().refused("cannot be combined with " + file.get().origin());
    }
    return text.or(() -> file);
  }

  /** All lists are empty if neither setting is given. */
  static Secrets read(Settings settings) throws BadSettingException {
    Setting source = source(settings).orElse(null);
    if (source == null) {
      return new Secrets(List.of(), List.of(), List.of());
    }
    return read(source, settings.given(Flag.CLUSTER_SECRET).isEmpty());
  }

  static Secrets read(Setting source, boolean isFile) throws BadSettingException {
    String text = isFile ? file(source) : source.value();
    List<String> secrets = SecretText.secrets(text);
    List<String> literal = SecretText.literalSecrets(isFile ? text : source.former());
    Optional<String> broken = brokenRule(secrets);
    if (broken.isPresent() && brokenRule(literal).isPresent()) {
      throw source.refused(broken.get() + "; make one with \"" + COMMAND + "\"");
    }
    if (broken.isPresent()) {
      String mistake =
          "a comment or other text serves as the secret, because without that "
              + (secrets.isEmpty() ? "there is none" : broken.get())
              + REMEDY
              + ", with the present text in quotes as the old secret";
      return new Secrets(literal, List.of(source.remark(mistake)), List.of());
    }
    List<String> mistakes = new ArrayList<>();
    List<String> doubts = new ArrayList<>();
    for (int i = 0; i < secrets.size(); i++) {
      String which = which(secrets, i);
      SecretText.mistake(secrets.get(i))
          .ifPresent(why -> mistakes.add(source.remark(which + " " + why + REMEDY)));
      if (isFile && secrets.size() > 1 && secrets.get(i).startsWith("#")) {
        doubts.add(
            source.remark(which + " begins with #, but is in use: a comment needs a space in it"));
      }
    }
    return new Secrets(secrets, mistakes, doubts);
  }

  private static Optional<String> brokenRule(List<String> secrets) {
    if (secrets.isEmpty() || secrets.size() > SECRETS_MAX) {
      return Optional.of(
          Text.format("must have 1 to %d secrets, not %d", SECRETS_MAX, secrets.size()));
    }
    for (int i = 0; i < secrets.size(); i++) {
      if (secrets.get(i).chars().anyMatch(Character::isISOControl)) {
        return Optional.of(which(secrets, i) + " must be text without control characters");
      }
      if (secrets.get(i).length() < CHARACTERS_MIN) {
        return Optional.of(
            Text.format(
                "%s must have at least %d random characters", which(secrets, i), CHARACTERS_MIN));
      }
    }
    return Optional.empty();
  }

  private static String which(List<String> secrets, int position) {
    return secrets.size() == 1 ? "the secret" : "secret " + (position + 1);
  }

  private static String file(Setting file) throws BadSettingException {
    try {
      return TextFile.read(file, FILE_BYTES_MAX);
    } catch (BadSettingException e) {
      throw new BadSettingException(e.getMessage() + "; make a secret with \"" + COMMAND + "\"");
    }
  }
}
