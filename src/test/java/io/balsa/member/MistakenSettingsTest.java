package io.balsa.member;

import static io.balsa.kit.Await.await;
import static io.balsa.kit.Await.until;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.balsa.BalsaOptions;
import io.balsa.BalsaOptionsAccess;
import io.balsa.jdk.BalsaMember;
import io.balsa.jdk.BalsaStore;
import io.balsa.jdk.ClientSettings;
import io.balsa.jdk.MemberSettings;
import io.balsa.jdk.SettingsAccess;
import io.balsa.kit.Http;
import io.balsa.kit.LogLines;
import io.balsa.kit.Ports;
import io.balsa.kit.TempVertx;
import io.balsa.verticle.peer.PeerDirectory;
import io.balsa.verticle.peer.SecretGuard;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class MistakenSettingsTest {
  private static final String SECRET = "hush".repeat(8);
  private static final String COMMENT = "# this line is long enough for a secret";

  @TempDir Path directory;
  @TempVertx private Vertx vertx;
  private final String peerUrl = Ports.freeUrl();

  private MemberSettings settings(String name, String url) {
    return new MemberSettings()
        .name(name)
        .dataDir(directory.resolve(name))
        .listenPeerUrl(url)
        .listenClientUrls("none")
        .set("quota-backend-bytes", "16MiB")
        .set("heartbeat-interval", 20)
        .set("election-timeout", 200);
  }

  private MemberSettings settings() {
    return settings("n1", peerUrl);
  }

  private static void awaitWarning(BalsaMember member, String text) {
    until(text, () -> member.status().warnings().stream().anyMatch(line -> line.contains(text)));
  }

  @ParameterizedTest
  @CsvSource({
    "manual, cluster-secret, /run/secrets/the-secret-of-the-cluster, is a path",
    "manual, request-timeout, 599, has no unit",
    "managed, upgrade-delay, 3600, has no unit",
    "managed, found, 2999-01-01, at most 7 days ahead",
    "managed, restore-from, /nowhere@2999-01-01, at most 7 days ahead"
  })
  void aMistakeStopsOnlyAFounder(String mode, String setting, String value, String reason) {
    MemberSettings mistaken = settings().set("membership", mode).set(setting, value);
    assertThatThrownBy(() -> BalsaMember.start(mistaken).close())
        .hasMessageContaining(setting.equals("restore-from") ? "/nowhere" : reason);
    try (BalsaMember founder = BalsaMember.start(settings().set("membership", mode))) {
      founder.put("k", "v");
    }

    try (LogLines log = LogLines.warningsOf(Member.class.getName());
        BalsaMember member = BalsaMember.start(mistaken)) {
      assertThat(member.get("k")).isPresent();
      awaitWarning(member, reason);
      assertThat(log.count("WARN", reason)).isEqualTo(1);
    }
  }

  @Test
  void aRejectionNamesAnInvisibleCharacterButNotTheSecret() throws Exception {
    String pasted = SECRET + "\u00a0";
    ClientSettings client =
        new ClientSettings()
            .seeds(peerUrl)
            .clusterSecret(pasted)
            .requestTimeout(Duration.ofSeconds(1));
    SecretGuard peer = new SecretGuard(List.of(pasted));
    try (BalsaMember member = BalsaMember.start(settings().set("cluster-secret", SECRET));
        BalsaStore store = BalsaStore.connect(client)) {
      member.put("k", "v");

      assertThatThrownBy(
              () ->
                  await(
                      new PeerDirectory(vertx, Optional.of(peer.tls()), 10_000).describe(peerUrl)))
          .hasMessageContaining("U+00A0 (NO-BREAK SPACE)")
          .hasMessageNotContaining("hush");
      until(() -> catchThrowable(() -> store.get("k")).getMessage().contains("U+00A0"));
    }
  }

  @Test
  void aManualMemberJoinsDespiteAMistake() {
    String clientUrl = Ports.freeUrl();
    String joinerUrl = Ports.freeUrl();
    try (BalsaMember founder = BalsaMember.start(settings().listenClientUrls(clientUrl))) {
      founder.put("k", "v");
      String learner = "{\"name\":\"n2\",\"peerUrls\":[\"" + joinerUrl + "\"]}";
      until(() -> Http.send("POST", clientUrl + "/v1/members", learner).statusCode() < 300);

      try (BalsaMember joiner =
          BalsaMember.start(
              settings("n2", joinerUrl)
                  .initialCluster("n1=" + peerUrl + ",n2=" + joinerUrl)
                  .set("initial-cluster-state", "existing")
                  .set("backup-dir", directory + "/copies # nightly"))) {
        awaitWarning(joiner, "has a comment");
      }
    }
  }

  @Test
  @Tag("extended")
  void aWaitingInstanceShowsItsMistake() {
    try (BalsaMember member = BalsaMember.start(settings().managed(peerUrl).set("zone", "$ZONE"))) {
      awaitWarning(member, "has a placeholder");
    }
  }

  @Test
  void millisecondsByNameAreNotDoubted() {
    List<BalsaOptions> explicit =
        List.of(
            new BalsaOptions().setBackupDir("b").setBackupIntervalMillis(5_000),
            SettingsAccess.options(settings().set("requestTimeoutMillis", 500)),
            SettingsAccess.options(settings().set("request-timeout", Duration.ofMillis(500))));
    BalsaOptions plain = SettingsAccess.options(settings().set("request-timeout", 500));

    assertThat(explicit)
        .allMatch(options -> BalsaOptionsAccess.config(options).review().warnings().isEmpty());
    assertThat(BalsaOptionsAccess.config(plain).review().mistakes()).hasSize(1);
  }

  private boolean answersWith(String secret) {
    SecretGuard guard = await(vertx.executeBlocking(() -> new SecretGuard(List.of(secret))));
    return await(
        new PeerDirectory(vertx, Optional.of(guard.tls()), 10_000)
            .describe(peerUrl)
            .transform(answer -> Future.succeededFuture(answer.succeeded())));
  }

  @Test
  void aCommentIsNeverAcceptedAsTheSecret() {
    MemberSettings commented = settings().set("cluster-secret", COMMENT + "\n" + SECRET);
    try (BalsaMember member = BalsaMember.start(commented)) {
      assertThat(answersWith(SECRET)).isTrue();
      assertThat(answersWith(COMMENT)).isFalse();
      assertThat(member.status().warnings()).isEmpty();
    }
  }
}
