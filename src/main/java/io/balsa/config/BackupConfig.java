package io.balsa.config;

import io.balsa.data.BucketUrl;
import io.balsa.storage.DataDir;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/**
 * Specifies where scheduled backups are written, how often, and how many are kept.
 *
 * @param location a directory or an S3 URL. It need not exist or be reachable, because a hung file
 *     server must not delay the member's start
 * @param kept how many backups of one cluster are kept
 */
public record BackupConfig(String location, long intervalMillis, int kept) {
  static final Duration INTERVAL_MAX = Duration.ofDays(30);

  static Optional<BackupConfig> of(Settings settings) throws BadSettingException {
    Optional<Setting> directory = settings.find(Flag.BACKUP_DIR);
    if (directory.isEmpty()) {
      for (Flag flag : List.of(Flag.BACKUP_INTERVAL, Flag.BACKUP_KEEP)) {
        if (settings.given(flag).isPresent()) {
          throw settings.get(flag).refused("needs " + Flag.BACKUP_DIR.option());
        }
      }
      return Optional.empty();
    }
    if (directory.get().bucket().isEmpty()) {
      refuseAmongData(directory.get(), settings.get(Flag.DATA_DIR));
    }
    return Optional.of(
        new BackupConfig(
            directory.get().backupLocation(),
            settings.get(Flag.BACKUP_INTERVAL).millis(Duration.ofSeconds(1), INTERVAL_MAX),
            (int) settings.get(Flag.BACKUP_KEEP).number(1, 10_000, "backups")));
  }

  public boolean isBucket() {
    return BucketUrl.parse(location).isPresent();
  }

  /** Returns the location, which must not be a bucket. */
  public Path directory() {
    return Path.of(location);
  }

  /**
   * Rejects a backup directory inside the data directory's {@code member} or {@code member.*}
   * folders, because the member renames and deletes those folders.
   */
  private static void refuseAmongData(Setting directory, Setting dataDir)
      throws BadSettingException {
    Path data = DataDir.rootOf(dataDir.path());
    for (Path each = directory.meantPath().toAbsolutePath().normalize();
        each.getParent() != null;
        each = each.getParent()) {
      if (each.getParent().equals(data)
          && each.getFileName().toString().matches("member(\\..*)?")) {
        throw directory.refused("must be outside " + each + ", which holds the member's data");
      }
    }
  }
}
