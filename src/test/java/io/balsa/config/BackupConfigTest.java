package io.balsa.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class BackupConfigTest {
  private static Optional<BackupConfig> of(Map<Flag, String> flags) throws BadSettingException {
    return BackupConfig.of(Settings.of(flags, Map.of()));
  }

  @Test
  void aDirectoryAloneGivesADayOfHourlyBackups() throws BadSettingException {
    assertThat(of(Map.of())).isEmpty();
    assertThat(of(Map.of(Flag.BACKUP_DIR, "b"))).contains(new BackupConfig("b", 3_600_000, 24));
  }

  @ParameterizedTest
  @CsvSource({"BACKUP_INTERVAL, 5m", "BACKUP_KEEP, 3"})
  void theOtherSettingsNeedIt(Flag flag, String value) {
    assertThatThrownBy(() -> of(Map.of(flag, value)))
        .hasMessageContainingAll(flag.option(), value, "needs --backup-dir");
  }

  @ParameterizedTest
  @CsvSource({"BACKUP_INTERVAL, 0", "BACKUP_INTERVAL, daily", "BACKUP_KEEP, 0"})
  void valuesOutOfRangeAreRefused(Flag flag, String value) {
    assertThatThrownBy(() -> of(Map.of(Flag.BACKUP_DIR, "b", flag, value)))
        .hasMessageContainingAll(flag.option(), value, "must be");
  }

  @ParameterizedTest
  @ValueSource(strings = {"d/member", "./d/member/b/", "d/x/../member/wal", "d/member.damaged/b"})
  void theFoldersOfTheMembersDataAreRefused(String directory) {
    assertThatThrownBy(() -> of(Map.of(Flag.DATA_DIR, "d", Flag.BACKUP_DIR, directory)))
        .hasMessageContainingAll("--backup-dir", directory, "must be outside");
  }

  /** The last path cannot be created. That causes a warning, but does not prevent the start. */
  @ParameterizedTest
  @ValueSource(strings = {"d", "d/backups", "d/members", "member", "/", "pom.xml/b"})
  void anyOtherPathIsTaken(String directory) throws BadSettingException {
    assertThat(of(Map.of(Flag.DATA_DIR, "d", Flag.BACKUP_DIR, directory))).isPresent();
  }
}
