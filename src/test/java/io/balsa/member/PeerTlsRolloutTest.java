package io.balsa.member;

import static io.balsa.kit.Await.until;
import static java.nio.file.StandardCopyOption.REPLACE_EXISTING;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.balsa.engine.membership.probe.PeerAnswer;
import io.balsa.engine.membership.probe.PeerAnswer.Cause;
import io.balsa.engine.membership.probe.PeerQuestion;
import io.balsa.jdk.BalsaMember;
import io.balsa.jdk.MemberSettings;
import io.balsa.kit.Await;
import io.balsa.kit.Http;
import io.balsa.kit.LogLines;
import io.balsa.kit.Ports;
import io.balsa.kit.TempVertx;
import io.balsa.kit.TestAuthority;
import io.balsa.net.Certificates;
import io.balsa.verticle.peer.PeerDirectory;
import io.balsa.verticle.peer.SecretGuard;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.IntFunction;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests enabling peer TLS by a rolling restart of real members. While one member restarts, another
 * serves writes.
 */
@Tag("slow")
class PeerTlsRolloutTest {
  private static final String FIRST = "the first secret is of enough length";
  private static final String SECOND = "the second secret is of enough length";

  @TempDir Path directory;
  @TempVertx private Vertx vertx;
  private final List<String> urls = Stream.generate(Ports::freeUrl).limit(4).toList();
  private final List<BalsaMember> members = new ArrayList<>();

  @AfterEach
  void closeAll() {
    members.stream()
        .map(member -> member.closeAsync().toCompletableFuture())
        .toList()
        .forEach(CompletableFuture::join);
  }

  private MemberSettings named(String name, String peerUrl) {
    return new MemberSettings()
        .name(name)
        .dataDir(directory.resolve(name))
        .listenPeerUrl(peerUrl)
        .listenClientUrls(Ports.freeUrl())
        .set("heartbeat-interval", 50)
        .set("election-timeout", 500);
  }

  private MemberSettings listed(int i) {
    return listed(i, 3, urls::get);
  }

  private MemberSettings listed(int i, int count, IntFunction<String> url) {
    return named("n" + i, url.apply(i))
        .initialCluster(
            IntStream.range(0, count)
                .mapToObj(each -> "n" + each + "=" + url.apply(each))
                .collect(Collectors.joining(",")));
  }

  private MemberSettings managed(String name, int address) {
    return named(name, urls.get(address)).managed(urls.toArray(String[]::new));
  }

  private void found(int count, IntFunction<MemberSettings> settings) {
    IntStream.range(0, count)
        .mapToObj(i -> BalsaMember.startAsync(settings.apply(i)).toCompletableFuture())
        .toList()
        .forEach(start -> members.add(start.join()));
    awaitReady();
  }

  private void awaitReady() {
    until(
        "all are ready",
        () ->
            members.stream()
                .allMatch(
                    member ->
                        Http.get(member.clientPorts().get(0), "/readyz").statusCode() == 200));
  }

  /** Runs the step during continuous writes. Any failed write fails the test. */
  private void whileWriting(BalsaMember writer, Runnable step) {
    AtomicBoolean isOver = new AtomicBoolean();
    CompletableFuture<Void> writes =
        CompletableFuture.runAsync(
            () -> {
              do {
                writer.put("k", "v");
              } while (!isOver.get());
            },
            task -> new Thread(task).start());
    try {
      step.run();
    } finally {
      isOver.set(true);
    }
    writes.join();
  }

  private void restart(int i, MemberSettings settings) {
    whileWriting(
        members.get((i + 1) % members.size()),
        () -> {
          members.get(i).close();
          members.set(i, BalsaMember.start(settings));
          awaitReady();
        });
  }

  private void roll(IntFunction<MemberSettings> settings) {
    for (int i = 0; i < members.size(); i++) {
      restart(i, settings.apply(i));
    }
  }

  private boolean answersPlainText(String url) {
    return Await.await(
        new PeerDirectory(vertx, Optional.empty(), 10_000)
            .describe(url)
            .transform(answer -> Future.succeededFuture(answer.succeeded())));
  }

  private static void withoutTransportWarnings(Runnable step) {
    try (LogLines peers = LogLines.warningsOf(PeerDirectory.class.getPackageName());
        LogLines http = LogLines.warningsOf("io.vertx.core.http")) {
      step.run();

      assertThat(peers.find("")).isEmpty();
      assertThat(http.find("")).isEmpty();
    }
  }

  /** Returns why a probe with these secrets gets no response. */
  private Cause causeAt(String url, String... secrets) throws GeneralSecurityException {
    SecretGuard guard = new SecretGuard(List.of(secrets));
    PeerDirectory asker = new PeerDirectory(vertx, Optional.of(guard.tls()), 10_000);
    return ((PeerAnswer.None) Await.await(asker.ask(url, new PeerQuestion.Describe()))).cause();
  }

  private void awaitSeal() {
    whileWriting(
        members.get(0),
        () -> until("plain text ends", () -> urls.stream().noneMatch(this::answersPlainText)));
  }

  private static String status(BalsaMember member) {
    return Http.get(member.clientPorts().get(0), "/v1/status").body();
  }

  @Test
  void securesARunningClusterAndRotatesItsSecret() throws Exception {
    found(3, this::listed);
    try (LogLines log = LogLines.of(Member.class.getPackage())) {
      restart(0, listed(0).set("cluster-secret", FIRST));
      restart(1, listed(1).set("cluster-secret", FIRST));
      until(() -> status(members.get(1)).contains("cluster secret: restart n2 with it"));
      assertThat(answersPlainText(urls.get(0))).isTrue();
      restart(2, listed(2).set("cluster-secret", FIRST));
      awaitSeal();

      for (List<String> secrets :
          List.of(List.of(FIRST, SECOND), List.of(SECOND, FIRST), List.of(SECOND))) {
        withoutTransportWarnings(
            () -> roll(i -> listed(i).set("cluster-secret", secrets).set("insecure-peers", true)));
      }
      assertThat(causeAt(urls.get(0), FIRST)).as("the asker refuses").isEqualTo(Cause.UNTRUSTED);
      assertThat(causeAt(urls.get(0), FIRST, SECOND))
          .as("the member refuses")
          .isEqualTo(Cause.UNTRUSTED);

      assertThat(log.find("", "accepting plain text")).hasSize(3);
      assertThat(log.find("", "of enough length")).isEmpty();
    }
    assertThat(status(members.get(0))).doesNotContain("of enough length", "peers-insecure");
    withoutTransportWarnings(this::closeAll);
    assertThat(causeAt(urls.get(0), FIRST)).isEqualTo(Cause.ABSENT);
    try (Stream<Path> files = Files.walk(directory.resolve("n0"))) {
      for (Path file : files.filter(Files::isRegularFile).toList()) {
        String content = Files.readString(file, StandardCharsets.ISO_8859_1);
        assertThat(content.contains("of enough length")).as("in %s", file).isFalse();
      }
    }
    assertThatThrownBy(() -> BalsaMember.start(listed(0).set("insecure-peers", true)))
        .hasMessageContaining("belongs to a cluster with a secret")
        .hasMessageContaining("delete the file \"peer-tls\"");

    members.clear();
    for (int i = 0; i < 3; i++) {
      Files.delete(directory.resolve("n" + i).resolve("peer-tls"));
    }
    found(3, this::listed);
    assertThat(members.get(0).get("k")).isPresent();
  }

  @Test
  void securesAManagedClusterWhoseInstancesAreReplacedByEmptyOnes() throws Exception {
    found(3, i -> managed("old" + i, i).set("seeds", urls.subList(0, 3)).set("found", "always"));

    for (int i = 0; i < 3; i++) {
      MemberSettings fresh =
          managed("new" + i, (i + 3) % 4).set("cluster-secret", FIRST).set("insecure-peers", true);
      Runnable replace =
          () -> {
            members.add(BalsaMember.start(fresh));
            awaitReady();
            members.remove(0).close();
          };
      withoutTransportWarnings(() -> whileWriting(members.get(1), replace));
    }
    awaitSeal();

    members.add(
        BalsaMember.start(
            managed("late", 2).set("cluster-secret", FIRST).set("insecure-peers", true)));
    assertThat(answersPlainText(urls.get(2))).isFalse();
    assertThat(members.get(3).get("k")).isPresent();

    Files.move(directory.resolve("late"), directory.resolve("lost"));
    until(
        "it has healed",
        () -> {
          assertThat(answersPlainText(urls.get(2))).isFalse();
          return Files.exists(directory.resolve("late/member"));
        });
    assertThat(directory.resolve("late/peer-tls")).content().startsWith("sealed");
  }

  @Test
  void aClusterFoundedWithTheSecretNeverSpeaksPlainText() {
    MemberSettings settings = named("only", urls.get(0)).set("cluster-secret", FIRST);
    BalsaMember.start(settings).close();

    found(1, i -> settings);

    assertThat(answersPlainText(urls.get(0))).isFalse();
  }

  @Test
  void securesAClusterWithHazelcast() {
    List<Integer> ports = Stream.generate(Ports::free).limit(3).toList();
    IntFunction<MemberSettings> discovered =
        i ->
            named("n" + i, urls.get(i))
                .set("discovery", "hazelcast")
                .set("founders", "n0,n1,n2")
                .set("hazelcast-members", ports.stream().map(port -> "127.0.0.1:" + port).toList())
                .set("hazelcast-port", ports.get(i));
    found(3, discovered);

    roll(i -> discovered.apply(i).set("cluster-secret", FIRST));

    awaitSeal();
  }

  private String https(int i) {
    return urls.get(i).replace("http:", "https:");
  }

  private MemberSettings certified(MemberSettings settings) {
    return settings
        .set("peer-cert-file", directory.resolve("member.pem"))
        .set("peer-key-file", directory.resolve("member.key"))
        .set("peer-trusted-ca-file", directory.resolve("authority.pem"));
  }

  @Test
  void changesToHttpsOneMemberAtATime() throws Exception {
    new TestAuthority(directory, "authority").issue("member");
    found(3, i -> certified(listed(i)).set("peer-cert-allowed-cn", "member"));
    until(() -> status(members.get(0)).contains("plain text despite its certificate"));

    roll(i -> certified(listed(i, 3, this::https)).set("peer-cert-allowed-cn", "member"));

    assertThat(urls).noneMatch(this::answersPlainText);
    until(
        "the member list has the new URLs",
        () ->
            members.get(0).members().list().stream()
                .allMatch(member -> member.peerUrls().get(0).startsWith("https:")));
    assertThat(status(members.get(0))).doesNotContain("peers-insecure");
  }

  @Test
  void anEmptyManagedInstanceWithHttpsJoinsAClusterThatStillHasHttp() throws Exception {
    new TestAuthority(directory, "authority").issue("member");
    found(
        1,
        i ->
            certified(named("old", urls.get(0)))
                .managed(urls.get(0))
                .set("found", "always")
                .set("min-instances", 1));

    members.add(
        BalsaMember.start(
            certified(named("new", https(1)))
                .managed(urls.get(0), https(0))
                .set("min-instances", 1)
                .set("insecure-peers", true)));

    awaitReady();
    assertThat(members.get(1).put("k", "v")).isPositive();
  }

  @Test
  void dialsWithTheClientCertificateAndReloadsIt() throws Exception {
    TestAuthority authority = new TestAuthority(directory, "authority");
    authority.issue("member");
    authority.issue("renewed");
    Instant now = Instant.now();
    authority.issueUntil("client", now.minus(Duration.ofDays(2)), now.minus(Duration.ofDays(1)));
    IntFunction<MemberSettings> settings =
        i ->
            certified(listed(i, 2, this::https))
                .set("peer-client-cert-file", directory.resolve("client.pem"))
                .set("peer-client-key-file", directory.resolve("client.key"));
    try (LogLines log = LogLines.of(Certificates.class.getPackage())) {
      members.add(BalsaMember.start(settings.apply(0)));
      members.add(
          BalsaMember.start(
              settings
                  .apply(1)
                  .set("peer-client-cert-file", directory.resolve("renewed.pem"))
                  .set("peer-client-key-file", directory.resolve("renewed.key"))));
      until(() -> log.count("", "connection refused port=peer", "has expired") > 0);
    }

    Files.copy(directory.resolve("renewed.pem"), directory.resolve("client.pem"), REPLACE_EXISTING);
    Files.copy(directory.resolve("renewed.key"), directory.resolve("client.key"), REPLACE_EXISTING);

    awaitReady();
  }
}
