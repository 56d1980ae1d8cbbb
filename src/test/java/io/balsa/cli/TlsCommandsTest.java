package io.balsa.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.Balsa;
import io.balsa.kit.Ports;
import io.balsa.kit.TempVertx;
import io.balsa.kit.TestKeys;
import io.balsa.kit.TestMember;
import io.vertx.core.Vertx;
import java.net.URL;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The commands, with a member whose certificate is of a private CA and that asks for one. */
class TlsCommandsTest {
  private static final String UNTRUSTED =
      "does not respond: its certificate is not signed by a trusted CA";

  @TempVertx private static Vertx vertx;
  private static final int PORT = Ports.free();
  private static final String URL = "https://127.0.0.1:" + PORT;
  private static final String PLAIN_URL = Ports.freeUrl();

  @TempDir static Path dir;

  @BeforeAll
  static void start() throws Exception {
    for (String name : List.of("member", "me", "stranger")) {
      TestKeys.makePem(dir, name);
    }
    Balsa.start(
            vertx,
            TestMember.options(dir.resolve("data"))
                .setListenClientUrls(List.of(URL, PLAIN_URL))
                .setCertFile(file("member.pem"))
                .setKeyFile(file("member.key"))
                .setTrustedCaFile(file("me.pem")))
        .await();
  }

  private static String file(String name) {
    return dir.resolve(name).toString();
  }

  private static Console status(String url, String... more) {
    return Console.run(
        Stream.concat(Stream.of("status", "--endpoints", url), Stream.of(more))
            .toArray(String[]::new));
  }

  private static void assertFails(Console console, String reason) {
    assertThat(console.err()).startsWith("balsa: ").contains(reason).hasLineCount(1);
    assertThat(console.exitCode()).isEqualTo(1);
  }

  @Test
  void certificatesAreFlagsOrVariables() {
    String[] flags = {
      "--cacert", file("member.pem"), "--cert", file("me.pem"), "--key", file("me.key")
    };
    Map<String, String> variables =
        Map.of(
            "BALSA_CACERT", file("member.pem"),
            "BALSA_CERT", file("me.pem"),
            "BALSA_KEY", file("me.key"),
            "BALSA_ENDPOINTS", "127.0.0.1:" + PORT);

    assertThat(status(URL, flags).exitCode()).isZero();
    assertThat(status("127.0.0.1:" + PORT, flags).exitCode()).isZero();
    assertThat(Console.run(variables, "status").exitCode()).isZero();
    assertThat(Console.run(variables, "snapshot", "save", file("snap")).exitCode()).isZero();
    assertThat(dir.resolve("snap")).isNotEmptyFile();
  }

  @Test
  void storesAreComparedOverTls() {
    Console console =
        Console.run(
            "compare",
            "--from=" + URL,
            "--from-cacert=" + file("member.pem"),
            "--from-cert=" + file("me.pem"),
            "--from-key=" + file("me.key"),
            "--to=" + PLAIN_URL);

    assertThat(console.err()).isEmpty();
    assertThat(console.out()).startsWith("equal: ");
  }

  @Test
  void aMeasurementUsesTls() {
    Console console =
        Console.run(
            "bench",
            "put",
            "--endpoints=" + URL,
            "--cacert=" + file("member.pem"),
            "--cert=" + file("me.pem"),
            "--key=" + file("me.key"),
            "--rate=5",
            "--seconds=1",
            "--warm-up=0");

    assertThat(console.out()).contains("\nrequests  5 ");
    assertThat(console.exitCode()).isZero();
  }

  @Test
  void oneLineSaysWhatIsWrong() {
    String ca = "--cacert=" + file("member.pem");
    assertFails(status(URL), UNTRUSTED);
    assertFails(status(URL, ca), "does it require a certificate signed by its CA?");
    assertFails(
        status(URL, ca, "--cert=" + file("stranger.pem"), "--key=" + file("stranger.key")),
        "does it require a certificate signed by its CA?");
    assertFails(status(URL.replace("127.0.0.1", "localhost"), ca), "No name matching localhost");
    assertFails(status(PLAIN_URL.replace("http", "https")), "speaks plain text, not TLS");
    assertFails(status(URL.replace("https", "http")), "is it an https URL?");
    assertFails(
        Console.run("compare", "--from=" + URL, "--to=" + PLAIN_URL),
        "from: " + URL + " " + UNTRUSTED);
  }
}
