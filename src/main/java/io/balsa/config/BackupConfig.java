package io.balsa.config;

import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;

/**
 * The schedule of backups.
 *
 * @param kept how many backups of one cluster stay in the directory
 */
public record BackupConfig(Path directory, long intervalMillis, int kept) {
  static Optional<BackupConfig> of(Settings settings) throws BadSettingException {
    Optional<Setting> directory = settings.find(Flag.BACKUP_DIR);
    if (directory.isEmpty()) {
      return Optional.empty();
    }
    return Optional.of(
        new BackupConfig(
            directory.get().directory(),
            settings.get(Flag.BACKUP_INTERVAL).millis(Duration.ofSeconds(1), Duration.ofDays(30)),
            (int) settings.get(Flag.BACKUP_KEEP).number(1, 10_000, "backups")));
  }
}
