package io.balsa.config;

import io.balsa.engine.RecoveryOrder;
import io.balsa.engine.RestoreOrder;
import java.nio.file.Path;
import java.time.Instant;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Reads {@link Flag#RESTORE_FROM} and {@link Flag#RECOVER}. */
final class RescueSettings {
  // A path may contain an @ too.
  private static final Pattern DATED =
      Pattern.compile("(?is)(.*?)\\s*@\\s*(always|[0-9]{8}|[0-9]+[-/.][0-9]+[-/.][0-9]+)\\s*");

  private RescueSettings() {}

  /** The path, which need not exist: the setting may stay in place when the backup is gone. */
  static Optional<Path> restoreFrom(Settings settings) throws BadSettingException {
    Optional<Setting> given = settings.given(Flag.RESTORE_FROM);
    if (given.isEmpty()) {
      return Optional.empty();
    }
    Matcher dated = DATED.matcher(given.get().value());
    String path = dated.matches() ? dated.group(1) : given.get().value();
    if (path.isBlank()) {
      throw given
          .get()
          .refused("must begin with the path of a backup, or of a directory of backups");
    }
    return Optional.of(new Setting(given.get().origin(), path, true).path());
  }

  /**
   * @param foundsUntilMillis applies if it has no date of its own
   */
  static Optional<RestoreOrder> restore(Settings settings, long foundsUntilMillis, Instant now)
      throws BadSettingException {
    Optional<Setting> given = settings.given(Flag.RESTORE_FROM);
    if (given.isEmpty()) {
      return Optional.empty();
    }
    Matcher dated = DATED.matcher(given.get().value());
    long untilMillis =
        dated.matches()
            ? FoundSetting.untilMillis(
                given.get(),
                dated.group(2),
                Flag.RESTORE_FROM.key() + "=" + dated.group(1) + "@",
                now)
            : foundsUntilMillis;
    return Optional.of(
        new RestoreOrder(
            restoreFrom(settings).orElseThrow().toString(), untilMillis, dated.matches()));
  }

  static Optional<RecoveryOrder> recovery(Settings settings) throws BadSettingException {
    Optional<Setting> given = settings.given(Flag.RECOVER);
    if (given.isEmpty()) {
      return Optional.empty();
    }
    // It is copied from the middle of a sentence.
    String text = given.get().value().strip().replaceAll("^recover=|,$", "");
    return Optional.of(
        RecoveryOrder.parse(text)
            .orElseThrow(
                () ->
                    given
                        .get()
                        .refused(
                            "must be the value that the warning no-quorum gives, in the form CLUSTER-MEMBER-TERM-INDEX")));
  }
}
