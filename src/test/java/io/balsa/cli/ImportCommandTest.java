package io.balsa.cli;

import static io.balsa.kit.Await.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.kit.Http;
import io.balsa.kit.Ports;
import io.balsa.kit.TempMember;
import io.balsa.kit.TestIdentity;
import io.balsa.kit.TestMember;
import io.balsa.kit.TestUsers;
import io.vertx.core.json.JsonObject;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** {@code import} leaves a destination that is safe for the source's clients, or refuses. */
@Tag("extended")
class ImportCommandTest {
  private static final String OPEN = "the source requires a login and the destination does not";

  @TempMember private TestMember source;

  @TempMember(small = true)
  private TestMember destination;

  @BeforeEach
  void awaitMembers() {
    source.awaitReady();
    destination.awaitReady();
  }

  private Console runImport(String options) {
    return Console.run(
        ("import --from=" + source.url() + " --to=" + destination.url() + options).split(" "));
  }

  @Test
  void endsWithTheStepsOfASafeSwitch() {
    await(source.client().put("k", "v"));

    Console console = runImport("");

    assertThat(console.exitCode()).isZero();
    assertThat(console.out()).endsWith("; 1 were missing, 0 different, 0 extra\n");
    assertThat(console.err())
        .contains("other revisions", "1. stop all clients", "4. restart the clients")
        .doesNotContain(OPEN);
  }

  private static long revision(TestMember member) {
    return new JsonObject(Http.send("GET", member.url() + "/v1/status", "").body())
        .getLong("revision");
  }

  private static HttpResponse<String> raise(TestMember member, long revision, String value) {
    return Http.send(
        "POST",
        member.url() + "/v3/kv/compaction",
        "{\"revision\":" + revision + "}",
        "Grpc-Metadata-balsa-raise-revision",
        value);
  }

  private void assertRefused(Console console, String... parts) {
    assertThat(console.err()).contains(parts);
    assertThat(console.exitCode()).isEqualTo(1);
  }

  @Test
  void refusesWhileOnlyTheSourceRequiresALogin() {
    await(source.client().put("k", "v"));
    new TestUsers(source.url()).enable();

    for (String options : List.of("", " --follow", " --prefix=k", " --to-user=root:rootpw")) {
      assertRefused(runImport(" --from-user=root:rootpw" + options), OPEN, "--allow-no-login");
    }

    assertThat(revision(destination)).as("nothing has changed").isEqualTo(1);
    assertThat(runImport(" --from-user=root:rootpw --allow-no-login").exitCode()).isZero();
  }

  @Test
  void refusesWhileOnlyTheSourceRequiresACertificate(@TempDir Path dir) throws Exception {
    TestIdentity ca = TestIdentity.root("ca", 90);
    TestIdentity leaf = ca.leaf("member", 30);
    Path caFile = dir.resolve("ca.pem");
    Path cert = dir.resolve("member.pem");
    Path key = dir.resolve("member.key");
    TestIdentity.writePem(caFile, ca);
    TestIdentity.writePem(cert, leaf);
    leaf.writeKey(key);
    String url = "https://127.0.0.1:" + Ports.free();
    TestMember.start(
            source.vertx(),
            TestMember.small(dir.resolve("data"))
                .setListenClientUrls(List.of(Ports.freeUrl(), url))
                .setCertFile(cert.toString())
                .setKeyFile(key.toString())
                .setTrustedCaFile(caFile.toString()))
        .awaitReady();
    String[] command = {
      "import",
      "--from=" + url,
      "--from-cacert=" + caFile,
      "--from-cert=" + cert,
      "--from-key=" + key,
      "--to=" + destination.url(),
      "--to-user=root:rootpw"
    };

    assertRefused(Console.run(command), "the source requires a client certificate");

    new TestUsers(destination.url()).enable();
    assertThat(Console.run(command).exitCode()).isZero();
  }

  @Test
  void onlyRootRaisesTheRevisionAndThenAnyUserImports() {
    await(source.client().put("k", "v"));
    new TestUsers(source.url()).enable();
    new TestUsers(destination.url()).enable();
    String asUser = " --prefix=k --from-user=u:upw --to-user=u:upw";

    assertRefused(runImport(asUser), "only root may raise the revision", "--keep-revision");

    assertThat(runImport(" --from-user=root:rootpw --to-user=root:rootpw").exitCode()).isZero();
    assertThat(runImport(asUser).exitCode()).isZero();
  }

  @Test
  void aWatchThatResumesAtTheSourcesRevisionFailsAsCompacted() {
    await(source.client().put("k", "v"));
    await(source.client().put("other", "v"));

    assertThat(runImport(" --prefix=k").err())
        .contains("raised the destination's revision from 1 to 2000000003");

    assertThat(await(destination.client().get("k")).createRevision()).isEqualTo(2_000_000_004L);
    assertThat(Console.run("watch", "k", "--from=4", "--endpoints=" + destination.url()).err())
        .contains("compacted");
  }

  @Test
  void aSecondRunKeepsTheHistoryOfTheFirst() {
    await(source.client().put("k", "v"));
    runImport("");
    for (int i = 0; i < 5; i++) {
      await(source.client().put("k", "v" + i));
    }

    Console second = runImport(" --delete-extra");

    assertThat(second.exitCode()).isZero();
    assertThat(second.err()).doesNotContain("raised");
    assertThat(revision(destination)).isEqualTo(2_000_000_004L);
  }

  @Test
  void aDestinationWithOtherKeysNeedsADecision() {
    await(source.client().put("k", "v"));
    await(destination.client().put("own", "v"));

    assertRefused(runImport(" --prefix=k"), "--discard-history", "--keep-revision");
    assertThat(runImport(" --discard-history --keep-revision").exitCode()).isEqualTo(2);
    assertThat(revision(destination)).isEqualTo(2);

    assertThat(runImport(" --prefix=k --keep-revision").exitCode()).isZero();
    assertThat(revision(destination)).isEqualTo(3);

    assertThat(runImport(" --prefix=k --discard-history").exitCode()).isZero();
    assertThat(revision(destination)).isEqualTo(2_000_000_002L);
    assertThat(await(destination.client().get("own")).modRevision()).isEqualTo(2);
  }

  @Test
  void theRevisionCannotBeMadeToOverflow() {
    runImport(""); // Waits until the new cluster has agreed on its version.
    assertThat(raise(destination, Long.MAX_VALUE, "true").body()).contains("from 1 to 45035");
    assertThat(raise(destination, 1L << 52, "yes").body()).contains("must be true");
    assertThat(raise(destination, 1L << 52, "true").statusCode()).isEqualTo(200);

    assertRefused(
        Console.run("import", "--from=" + destination.url(), "--to=" + source.url()),
        "from: is at revision 4503599627370496",
        "migrate offline");
  }

  @ParameterizedTest
  @ValueSource(ints = {100_001, 1_400_000}) // The second exceeds the limit on gRPC messages too.
  void namesTheKeyAndTheSettingIfAValueIsTooLarge(int bytes) {
    await(source.client().put("a", "v"));
    await(source.client().put("large", "x".repeat(bytes)));

    Console console = runImport("");

    assertThat(console.exitCode()).isEqualTo(1);
    assertThat(console.err())
        .contains("the key large with its value of " + bytes + " bytes", "max-request-bytes");
  }

  @Test
  void copiesKeysThatFitOnlyInSmallerTransactions() {
    for (int i = 0; i < 30; i++) {
      await(source.client().put("k" + i, "x".repeat(i < 3 ? 90_000 : 1)));
    }

    assertThat(runImport("").exitCode()).isZero();

    assertThat(Console.run("compare", "--from=" + source.url(), "--to=" + destination.url()).out())
        .startsWith("equal: 30 keys");
  }
}
