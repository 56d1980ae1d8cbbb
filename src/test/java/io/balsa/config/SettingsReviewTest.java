package io.balsa.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.balsa.data.Directories;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.EnumMap;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

class SettingsReviewTest {
  @TempDir Path directory;

  private MemberConfig managed(Source source, Flag flag, String typed) throws Exception {
    Map<Flag, String> all = new EnumMap<>(Flag.class);
    all.putAll(Map.of(Flag.MEMBERSHIP, "managed", Flag.SEEDS, "127.0.0.1", Flag.BACKUP_DIR, "b"));
    all.put(flag, typed);
    return source.read(all, directory);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          BACKUP_DIR   | gs://bucket/copies        | not a URL or a remote path; mount the storage
          BACKUP_DIR   | s3://host:9000/bucket     | name a bucket as s3://bucket/prefix
          BACKUP_DIR   | s3://bucket/${APP}        | placeholder
          BACKUP_DIR   | arn:aws:s3:::bucket       | not an ARN; name a bucket as s3://bucket/prefix
          RESTORE_FROM | arn:aws:s3:::b/p@always   | not an ARN; name a bucket as s3://bucket/prefix
          BACKUP_DIR   | filer:/export/copies      | not a URL or a remote path
          BACKUP_DIR   | ann@10.0.0.9:/copies      | not a URL or a remote path
          BACKUP_DIR   | file://srv/copies         | not a URL or a remote path
          BACKUP_DIR   | E:\\copies                | not of Windows
          BACKUP_DIR   | \\\\filer\\copies         | not of Windows
          BACKUP_DIR   | $STATE/copies             | placeholder
          BACKUP_DIR   | /srv/${APP}/copies        | placeholder
          BACKUP_DIR   | /srv/copies # nightly     | comment
          BACKUP_DIR   | "/srv/copies              | pair of quotes
          DATA_DIR     | ${STATE}/balsa            | if the member has data, move that directory first
          RESTORE_FROM | gs://bucket/b@2027-01-05  | not a URL or a remote path
          RESTORE_FROM | /b@2027-01-05 # once      | comment
          RESTORE_FROM | /b@tomorrow               | such as restore-from=/b@2027-01-05
          RESTORE_FROM | /b@                       | such as restore-from=/b@2027-01-05
          RESTORE_FROM | /b@2027-01-12             | the clock said 2027-01-04 at the start; correct the clock, or else use restore-from=/b@2027-01-05
          FOUND        | 2027-01-12                | at most 7 days ahead
          ZONE         | {{zone}}                  | placeholder
          NODE         | $(NODE_NAME)              | placeholder
          NAME         | app-${HOSTNAME}           | placeholder
          """)
  void aMistakeForbidsOnlyAFounding(Flag flag, String typed, String reason) throws Exception {
    for (Source source : Source.values()) {
      MemberConfig config = managed(source, flag, typed);

      assertThat(config.review().mistakes()).singleElement().asString().contains(reason);
      assertThat(config.managed().orElseThrow().settings().mistakes())
          .isEqualTo(config.review().mistakes());
    }
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          BACKUP_DIR      | /srv/$APP       | taken literally
          BACKUP_DIR      | /srv/disk #2    | taken literally
          BACKUP_INTERVAL | 1M              | minutes, not months
          VOTER_TIMEOUT   | 30000           | means 30000 milliseconds
          """)
  void whatMayHaveBeenMeantIsOnlyAWarning(Flag flag, String typed, String reason) throws Exception {
    for (Source source : Source.values()) {
      SettingsReview review = managed(source, flag, typed).review();

      assertThat(review.mistakes()).isEmpty();
      assertThat(review.doubts()).singleElement().asString().contains(reason);
    }
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          BACKUP_DIR      | none  | write ./none
          DATA_DIR        | null  | write ./null
          BACKUP_INTERVAL | 86400 | means 86400 milliseconds; add a unit
          UPGRADE_DELAY   | 3600  | means 3600 milliseconds
          VOTER_TIMEOUT   | 3600  | means 3600 milliseconds
          REQUEST_TIMEOUT | 30    | means 30 milliseconds
          MACHINE_TIMEOUT | 20    | means 20 milliseconds
          CLUSTER_SECRET  | hushhushhushhushhushhushhushhush\u00a0       | U+00A0 (NO-BREAK SPACE)
          CLUSTER_SECRET  | hushhushhushhush\u200bhushhushhushhush       | U+200B (ZERO WIDTH SPACE)
          CLUSTER_SECRET  | \u201chushhushhushhushhushhushhushhush\u201d | U+201C (LEFT DOUBLE QUOTATION MARK)
          CLUSTER_SECRET  | hushhushhushhushhushhushhushhush\ufffd       | UTF-8 locale
          """)
  void aPlainMistakeStopsAnEmptyClusterButNoRestore(Flag flag, String typed, String reason)
      throws Exception {
    for (Source source : Source.values()) {
      Map<Flag, String> all = new EnumMap<>(Flag.class);
      all.putAll(Map.of(Flag.MEMBERSHIP, "managed", Flag.SEEDS, "127.0.0.1", Flag.BACKUP_DIR, "b"));
      all.put(flag, typed);
      MemberConfig founding = source.read(all, directory);
      all.put(Flag.RESTORE_FROM, "/b@always");
      SettingsReview restoring = source.read(all, directory).review();

      assertThat(founding.review().mistakes())
          .singleElement()
          .asString()
          .contains(reason)
          .doesNotContain("hush");
      assertThat(founding.peerSecurity().secrets()).allMatch(typed::equals);
      assertThat(restoring.mistakes()).isEmpty();
      assertThat(restoring.doubts()).singleElement().asString().contains(reason);
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"manual", "managed"})
  void aVariableWithOtherUnderscoresIsAMistakeIfItsSettingIsMissing(String mode) throws Exception {
    Map<String, String> variables =
        Map.of("BALSA_MEMBERSHIP", mode, "BALSA_BACKUPDIR", "b", "BALSA_HOME", "h");

    assertThat(MemberConfig.of(Settings.of(Map.of(), variables)).review().mistakes())
        .containsExactly("BALSA_BACKUPDIR: unknown variable, did you mean BALSA_BACKUP_DIR?");
    assertThat(
            MemberConfig.of(Settings.of(Map.of(Flag.BACKUP_DIR, "b"), variables))
                .review()
                .warnings())
        .isEmpty();
  }

  @Test
  void emptySeedsBesideASecretStopABootstrap() throws Exception {
    Map<Flag, String> typed =
        Map.of(Flag.MEMBERSHIP, "managed", Flag.SEEDS, "''", Flag.CLUSTER_SECRET, "hush".repeat(8));

    assertThat(Source.OPTIONS.read(typed, directory).review().mistakes())
        .singleElement()
        .asString()
        .contains("seeds is empty", "or else leave out the cluster secret");
  }

  @ParameterizedTest
  @CsvSource({
    "CLUSTER_SECRET, a passphrase with spaces and an uml\u00e4ut",
    "UPGRADE_DELAY, 3600ms",
    "BACKUP_DIR, ./off",
    "BACKUP_DIR, /srv/12:30/a#b",
    "BACKUP_INTERVAL, 7200000",
    "UPGRADE_DELAY, 0",
    "REQUEST_TIMEOUT, 7000",
    "FOUND, 2027-01-11",
    "FOUND, always",
    "RESTORE_FROM, /ann@example/b@2027-01-11"
  })
  void hasNoObjection(Flag flag, String typed) throws Exception {
    assertThat(managed(Source.FLAGS, flag, typed).review().warnings()).isEmpty();
  }

  @ParameterizedTest
  @ValueSource(strings = {"gs://bucket/b", "\"gs://bucket/b\"", "/srv/b # nightly ", "\"\""})
  void aMistakenDirectoryStaysWhereItWas(String typed) throws Exception {
    MemberConfig config = managed(Source.OPTIONS, Flag.BACKUP_DIR, typed);

    assertThat(config.backups().orElseThrow().directory()).isEqualTo(Path.of(typed));
    assertThat(config.review().mistakes()).hasSize(1);
  }

  @Test
  void aBadDateThatQuotesHaveHiddenStopsNoMember() throws Exception {
    assertThat(managed(Source.OPTIONS, Flag.RESTORE_FROM, "'/b@05.01.2027'").review().mistakes())
        .singleElement()
        .asString()
        .contains("year-month-day");
  }

  @Test
  void aWarningHidesThePasswordOfAUrl() throws Exception {
    assertThat(managed(Source.FLAGS, Flag.BACKUP_DIR, "smb://ann:hush@filer/b").review().mistakes())
        .singleElement()
        .asString()
        .doesNotContain("hush");
  }

  /** Taken literally, a quoted path is relative, so its directory is in the working directory. */
  @ParameterizedTest
  @ValueSource(strings = {"\"%s\"", "'%s'"})
  void directoriesOfAnEarlierReleaseAreNotOverlooked(String spelling) throws Exception {
    Path meant = Path.of(directory.getFileName().toString());
    String typed = spelling.replace("%s", meant.toString());
    Path literal = Path.of(typed);
    assertThat(managed(Source.OPTIONS, Flag.DATA_DIR, typed).dataDir()).isEqualTo(meant);
    assertThat(managed(Source.OPTIONS, Flag.BACKUP_DIR, typed).review().warnings()).isEmpty();

    Files.createDirectory(literal);
    try {
      MemberConfig withData = managed(Source.OPTIONS, Flag.DATA_DIR, typed);
      MemberConfig withBackups = managed(Source.OPTIONS, Flag.BACKUP_DIR, typed);
      MemberConfig restoring = managed(Source.OPTIONS, Flag.RESTORE_FROM, typed + "@always");

      assertThat(withData.dataDir()).isEqualTo(literal);
      assertThat(withBackups.backups().orElseThrow().directory()).isEqualTo(meant);
      assertThat(restoring.managed().orElseThrow().settings().restore().orElseThrow().path())
          .isEqualTo(meant.toString());
      for (MemberConfig config : new MemberConfig[] {withData, withBackups, restoring}) {
        assertThat(config.review().mistakes()).isEmpty();
        assertThat(config.review().doubts())
            .singleElement()
            .asString()
            .contains(literal.toAbsolutePath().toString());
      }
    } finally {
      Directories.delete(literal);
    }
  }

  @Test
  void aBackupDirectoryThatEndedInWhiteSpaceIsNamedWithoutALookAtIt() throws Exception {
    assertThat(managed(Source.FLAGS, Flag.BACKUP_DIR, "/srv/b\r").review().doubts())
        .singleElement()
        .asString()
        .contains("means \"/srv/b\", but release 0.5.0 took it for \"/srv/b\\u000d\"");
  }

  @ParameterizedTest
  @CsvSource({
    "SEEDS, \"\", seeds is empty",
    "SEEDS, \"\", seeds is empty",
    "FOUND, 2027-01-05, seeds is not set despite",
    "ZONE, west, seeds is not set despite",
    "CLUSTER_SECRET, hush-0123456789-0123456789-0123456789, seeds is not set despite"
  })
  void anInstanceThatWasMeantToHavePeersWarns(Flag flag, String typed, String text)
      throws Exception {
    for (Source source : Source.values()) {
      MemberConfig config = source.read(Map.of(Flag.MEMBERSHIP, "managed", flag, typed), directory);

      assertThat(config.managed().orElseThrow().settings().isAlone()).isTrue();
      assertThat(config.review().mistakes()).isEmpty();
      assertThat(config.review().doubts())
          .singleElement()
          .asString()
          .contains(text)
          .doesNotContain("hush");
    }
  }

  @ParameterizedTest
  @EnumSource
  void emptySeedsAreRefusedUnlessTheSourceHasNoOtherWayToLeaveThemOut(Source source)
      throws Exception {
    Map<Flag, String> typed = Map.of(Flag.MEMBERSHIP, "managed", Flag.SEEDS, "");

    if (source == Source.FLAGS || source == Source.OPTIONS) {
      assertThatThrownBy(() -> source.read(typed, directory)).hasMessageContaining("must be 1 to");
    } else {
      assertThat(source.read(typed, directory).review().doubts())
          .singleElement()
          .asString()
          .contains("seeds is empty");
    }
  }

  @ParameterizedTest
  @EnumSource
  void seedsAreNotMissedWhereNoneAreNeeded(Source source) throws Exception {
    Map<Flag, String> listed =
        Map.of(
            Flag.MEMBERSHIP, "managed",
            Flag.SEEDS, "''",
            Flag.ZONE, "west",
            Flag.INITIAL_CLUSTER, "a=http://127.0.0.1:1");

    assertThat(source.read(listed, directory).review().warnings()).isEmpty();
    assertThat(source.read(Map.of(Flag.SEEDS, "''"), directory).review().warnings()).isEmpty();
    assertThat(source.read(Map.of(Flag.MEMBERSHIP, "managed"), directory).review().warnings())
        .isEmpty();
  }

  @ParameterizedTest
  @ValueSource(strings = {"arn:aws:s3:::bucket", "'arn:aws:s3:::bucket'"})
  void anArnStillMeansTheDirectoryThatEarlierReleasesWroteTo(String typed) throws Exception {
    assertThat(managed(Source.OPTIONS, Flag.BACKUP_DIR, typed).backups().orElseThrow().location())
        .isEqualTo("arn:aws:s3:::bucket");
  }

  @ParameterizedTest
  @ValueSource(strings = {"s3://bucket/a/b", "S3://bucket//a/b/", " 's3://bucket/a/b' "})
  void aBucketIsTakenInAnySpelling(String typed) throws Exception {
    MemberConfig backups = managed(Source.OPTIONS, Flag.BACKUP_DIR, typed);
    MemberConfig restore = managed(Source.OPTIONS, Flag.RESTORE_FROM, typed + "@always");

    assertThat(backups.backups().orElseThrow().location()).isEqualTo("s3://bucket/a/b");
    assertThat(restore.managed().orElseThrow().settings().restore().orElseThrow().path())
        .isEqualTo("s3://bucket/a/b");
    assertThat(backups.review().warnings()).isEmpty();
    assertThat(restore.review().warnings()).isEmpty();
  }
}
