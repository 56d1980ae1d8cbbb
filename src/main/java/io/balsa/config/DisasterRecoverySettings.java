package io.balsa.config;

import io.balsa.engine.RecoveryRequest;
import io.balsa.engine.RestoreRequest;
import java.time.Instant;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Parses the two disaster recovery settings. {@link Flag#RESTORE_FROM} requests a restore from a
 * backup, and {@link Flag#RECOVER} requests a recovery from a surviving member after the quorum is
 * lost.
 */
final class DisasterRecoverySettings {
  // A path may contain an @ too. Templates add a time of day to a date.
  private static final Pattern DATED =
      Pattern.compile(
          "(?is)(.*?)\\s*@\\s*(always|[0-9]{8}|[0-9]+[-/.][0-9]+[-/.][0-9]+)([T ][0-9]{1,2}:[0-9]{2}[^/#]*|Z)?\\s*");
  private static final Pattern NO_DATE =
      Pattern.compile("(?is)(.*?)\\s*@\\s*(today|tomorrow|now)?");

  private DisasterRecoverySettings() {}

  /**
   * The two parts of a {@link Flag#RESTORE_FROM} value: a path, and an optional expiry date.
   *
   * @param date empty if the value has no date
   */
  private record Parts(Setting path, Optional<String> date) {
    /** Returns the text before the date in an error message's example. */
    String examplePrefix() {
      return examplePrefixOf(path.value());
    }
  }

  private static String examplePrefixOf(String path) {
    return Flag.RESTORE_FROM.key() + "=" + path + "@";
  }

  private static Parts parts(Setting given) throws BadSettingException {
    Matcher former = DATED.matcher(given.former());
    boolean wasDated = former.matches() && former.group(3) == null;
    Matcher dated = DATED.matcher(given.value());
    // For compatibility, an invalid date is rejected only if release 0.5.0 rejected it too.
    boolean isDated = dated.matches() && (wasDated || FoundSetting.isValid(dated.group(2)));
    String path = isDated ? Spelling.withoutQuotes(dated.group(1)) : given.value();
    String formerPath = wasDated ? former.group(1) : given.former();
    if (formerPath.isBlank()) {
      throw given.refused("must begin with the path of a backup, or of a directory of backups");
    }
    return path.isBlank()
        ? new Parts(new Setting(given.origin(), formerPath.strip(), true), Optional.empty())
        : new Parts(
            new Setting(given.origin(), path, true, formerPath),
            isDated ? Optional.of(dated.group(2)) : Optional.empty());
  }

  /** The setting without its date. */
  static Setting pathOf(Setting restoreFrom) throws BadSettingException {
    return parts(restoreFrom).path();
  }

  /**
   * Returns the restore request, if the settings contain one.
   *
   * @param foundsUntilMillis the expiry time to use if the request has no date of its own
   */
  static Optional<RestoreRequest> restore(Settings settings, long foundsUntilMillis, Instant now)
      throws BadSettingException {
    Optional<Setting> given = settings.given(Flag.RESTORE_FROM);
    if (given.isEmpty()) {
      return Optional.empty();
    }
    Parts parts = parts(given.get());
    long untilMillis =
        parts.date().isPresent()
            ? FoundSetting.untilMillis(given.get(), parts.date().get(), parts.examplePrefix(), now)
            : foundsUntilMillis;
    return Optional.of(
        new RestoreRequest(parts.path().backupLocation(), untilMillis, parts.date().isPresent()));
  }

  /** Returns a message if the date is too far ahead, or is not a valid date. */
  static Optional<String> dateMistake(Setting restoreFrom, Instant now) throws BadSettingException {
    Parts parts = parts(restoreFrom);
    Optional<String> rule =
        parts.date().isPresent()
            ? FoundSetting.tooFarAhead(parts.date().get(), parts.examplePrefix(), now)
            : Stream.of(DATED, NO_DATE)
                .map(pattern -> pattern.matcher(parts.path().value()))
                .filter(Matcher::matches)
                .findFirst()
                .map(
                    end ->
                        "its date " + FoundSetting.formatRule(examplePrefixOf(end.group(1)), now));
    return rule.map(restoreFrom::remark);
  }

  static Optional<RecoveryRequest> recovery(Settings settings) throws BadSettingException {
    Optional<Setting> given = settings.given(Flag.RECOVER);
    if (given.isEmpty()) {
      return Optional.empty();
    }
    // Operators copy the value from a warning, perhaps with the name before it or a comma after it.
    String text = given.get().value().strip().replaceAll("^recover=|,$", "");
    return Optional.of(
        RecoveryRequest.parse(text)
            .orElseThrow(
                () ->
                    given
                        .get()
                        .refused(
                            "must be the value that the warning no-quorum gives, in the form CLUSTER-MEMBER-TERM-INDEX")));
  }
}
