package io.balsa.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.balsa.engine.RestoreRequest;
import io.balsa.kit.Seed;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

class SpellingTest {
  @TempDir Path directory;

  @ParameterizedTest
  @EnumSource
  void quotesAndWhiteSpaceAroundAValueChangeNothing(Source source) throws Exception {
    Map<Flag, String> plain = new EnumMap<>(Flag.class);
    plain.put(Flag.MEMBERSHIP, "managed");
    plain.put(Flag.DATA_DIR, directory.toString());
    plain.put(Flag.SEEDS, "10.1.0.8, 10.1.0.9");
    plain.put(Flag.FOUND, "2027-01-05");
    plain.put(Flag.ZONE, "west");
    plain.put(Flag.MIN_INSTANCES, "2");
    plain.put(Flag.UPGRADE_DELAY, "2d");
    plain.put(Flag.RESTORE_FROM, "/srv/old copies@2027-01-06");
    plain.put(Flag.RECOVER, "c1-a1-7-90");
    plain.put(Flag.BACKUP_DIR, "/srv/copies");
    plain.put(Flag.BACKUP_KEEP, "9");
    plain.put(Flag.PRE_VOTE, "false");
    plain.put(Flag.CLUSTER_SECRET, "a".repeat(32) + "," + "b".repeat(32));
    List<Object> expected = meaning(Source.FLAGS.read(plain, directory));
    List<String> spaces = List.of("", " ", "\n", "\r\n", "\t ");
    Random random = Seed.random(SpellingTest.class);

    for (int round = 0; round < 20; round++) {
      Map<Flag, String> typed = new EnumMap<>(plain);
      typed.replaceAll(
          (flag, value) -> {
            String quote = List.of("", "\"", "'").get(random.nextInt(3));
            return spaces.get(random.nextInt(2))
                + quote
                + value
                + quote
                + spaces.get(random.nextInt(5));
          });

      assertThat(meaning(source.read(typed, directory))).as("%s", typed).isEqualTo(expected);
    }
  }

  private static List<Object> meaning(MemberConfig config) {
    return List.of(
        config.dataDir(),
        config.managed(),
        config.backups(),
        config.preVote(),
        config.peerSecurity().secrets());
  }

  @ParameterizedTest
  @CsvSource({
    "1d, 86400000",
    "1D12h, 129600000",
    "2H, 7200000",
    "0.5d, 43200000",
    "PT1H, 3600000",
    "pt1.5s, 1500",
    "P1DT1M, 86460000",
    "+5s, 5000",
    "2000000us, 2000",
    "3000000000ns, 3000",
    "2592000000ms, 2592000000"
  })
  void everySourceTakesADuration(String typed, long millis) throws Exception {
    for (Source source : Source.values()) {
      MemberConfig config =
          source.read(Map.of(Flag.BACKUP_DIR, "b", Flag.BACKUP_INTERVAL, typed), directory);

      assertThat(config.backups().orElseThrow().intervalMillis()).isEqualTo(millis);
      assertThat(config.review().warnings()).isEmpty();
    }
  }

  @ParameterizedTest
  @CsvSource({"P1M", "PT-1H", "-PT1H", "P", "1w", "31d", "P999999999999D"})
  void theRefusalOfADurationShowsTheUnits(String typed) {
    assertThatThrownBy(
            () ->
                Source.FLAGS.read(
                    Map.of(Flag.BACKUP_DIR, "b", Flag.BACKUP_INTERVAL, typed), directory))
        .hasMessageContaining("30m, 1h or 1d");
  }

  @ParameterizedTest
  @CsvSource({
    "file:/srv/b, /srv/b",
    "file:///srv/b, /srv/b",
    "FILE://localhost/srv/b, /srv/b",
    "file:///srv/a%20b+c, /srv/a b+c",
    "file:/srv/100% b, /srv/100% b",
    "file:./b, ./b",
    "\"file:/srv/b\", /srv/b",
    "/srv/a%20b, /srv/a%20b",
    "/srv/file:/b, /srv/file:/b"
  })
  void everySourceTakesAFileUrl(String typed, Path path) throws Exception {
    for (Source source : Source.values()) {
      MemberConfig config = source.read(Map.of(Flag.BACKUP_DIR, typed), directory);

      assertThat(config.backups().orElseThrow().directory()).isEqualTo(path);
      assertThat(config.review().warnings()).isEmpty();
    }
  }

  @Test
  void theSecretFileMayBeAUrl() throws Exception {
    Path file = Files.writeString(directory.resolve("secret"), "s".repeat(32));

    MemberConfig config =
        Source.OPTIONS.read(Map.of(Flag.CLUSTER_SECRET_FILE, file.toUri().toString()), directory);

    assertThat(config.peerSecurity().secrets()).containsExactly("s".repeat(32));
  }

  @ParameterizedTest
  @CsvSource({
    "\"/srv/b\"@2027-01-05",
    "file:///srv/b@2027-01-05",
    "/srv/b@2027-01-05T00:00:00Z",
    "/srv/b@2027-01-05 00:00:00 +0000 UTC"
  })
  void aRestoreRequestHasTheSpellingsOfAPathAndOfADate(String typed) throws Exception {
    MemberConfig config =
        Source.OPTIONS.read(
            Map.of(Flag.MEMBERSHIP, "managed", Flag.RESTORE_FROM, typed), directory);

    assertThat(config.managed().orElseThrow().settings().restore().map(RestoreRequest::toString))
        .contains("/srv/b@2027-01-05");
    assertThat(config.review().warnings()).isEmpty();
  }

  @ParameterizedTest
  @EnumSource
  void aPairOfQuotesIsNoValue(Source source) throws Exception {
    assertThat(source.read(Map.of(Flag.FOUND, "\"\""), directory).managed()).isEmpty();
  }

  @Test
  void whatIdentifiesAMemberOrItsClusterKeepsItsQuotes() throws Exception {
    MemberConfig config =
        Source.OPTIONS.read(
            Map.of(Flag.NAME, "\"n1\"", Flag.INITIAL_CLUSTER_TOKEN, "'shop' "), directory);

    assertThat(config.name()).isEqualTo("\"n1\"");
    assertThat(config.initialCluster().token()).isEqualTo("'shop'");
  }

  @Test
  void aNameLosesItsQuotesIfTheFoundersHaveItWithout() throws Exception {
    Map<Flag, String> typed =
        Map.of(Flag.NAME, "\"n1\"", Flag.INITIAL_CLUSTER, "\"n1=http://127.0.0.1:2380\"");

    assertThat(Source.OPTIONS.read(typed, directory).name()).isEqualTo("n1");
  }

  @Test
  void aPasswordKeepsEveryCharacter() {
    Settings settings = Settings.embedded(Map.of(Flag.KEYSTORE_PASSWORD, "'a' "));

    assertThat(settings.get(Flag.KEYSTORE_PASSWORD).value()).isEqualTo("'a' ");
  }
}
