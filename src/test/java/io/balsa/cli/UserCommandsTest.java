package io.balsa.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.balsa.config.BadSettingException;
import io.balsa.config.ClientTls;
import io.balsa.data.Endpoint;
import io.balsa.doctor.Commands;
import io.balsa.kit.Ports;
import io.balsa.kit.TempMember;
import io.balsa.kit.TestMember;
import io.balsa.kit.TestUsers;
import java.net.http.HttpRequest.BodyPublishers;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** The commands that talk to a cluster which enforces users. */
class UserCommandsTest {
  @TempMember private static TestMember member;
  private static String url;
  private static final String FAILED =
      "etcdserver: authentication failed, invalid user ID or password\n";

  @TempDir static Path dir;

  @BeforeAll
  static void start() throws Exception {
    url = member.url();
    new TestUsers(url).enable();
  }

  private static Console save(String file, String... more) {
    return run(Map.of(), file, more);
  }

  private static Console run(Map<String, String> environment, String file, String... more) {
    String[] arguments = new String[4 + more.length];
    arguments[0] = "snapshot";
    arguments[1] = "save";
    arguments[2] = dir.resolve(file).toString();
    arguments[3] = "--endpoints=" + url;
    System.arraycopy(more, 0, arguments, 4, more.length);
    return Console.run(environment, arguments);
  }

  private static void assertFails(Console console, int exitCode, String line) {
    assertThat(console).isEqualTo(new Console(exitCode, "", "balsa: " + line));
  }

  @Test
  void aMeasurementLogsIn() {
    String[] bench = {
      "bench", "put", "--endpoints", url, "--seconds=1", "--warm-up=0", "--rate=5", "--user"
    };
    String[] root = Arrays.copyOf(bench, bench.length + 1);
    root[bench.length] = "root:rootpw";
    String[] stranger = Arrays.copyOf(bench, bench.length + 1);
    stranger[bench.length] = "u:upw";

    assertThat(Console.run(root).exitCode()).isZero();
    Console refused = Console.run(stranger);
    assertThat(refused.out()).contains("\nfailed 5: etcdserver: permission denied\n");
    assertThat(refused.exitCode()).isEqualTo(1);
  }

  @Test
  void aLongCommandLogsInAgainWhenItsTokenEnds() throws Exception {
    ClientTls plain = ClientTls.of(Optional.empty(), Optional.empty(), Optional.empty());
    ClusterClient client =
        new ClusterClient(
            new ClusterOptions.Connection(
                List.of(Endpoint.parse(url).orElseThrow()), plain, new User("u", "upw")));
    String id =
        client
            .write(
                "POST",
                "/v1/leases",
                BodyPublishers.ofString("{\"ttlSeconds\":600}"),
                Outcomes.JSON_BODY)
            .getString("id");
    TestUsers users = new TestUsers(url);

    // That ends the tokens of the user.
    users.post(users.token("root"), "auth/user/changepw", "{'name':'u','password':'upw'}");

    assertThat(
            client
                .write("POST", "/v1/leases/" + id + "/keepalive", BodyPublishers.noBody())
                .getString("id"))
        .isEqualTo(id);
  }

  @Test
  @Timeout(value = 60, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
  void thePasswordIsAskedForThoughTheOutputGoesToAFile() throws Exception {
    assumeTrue(
        Files.isExecutable(Path.of("/usr/bin/script"))
            && System.getProperty("os.name").equals("Linux"),
        "script, which makes a terminal");
    Path out = dir.resolve("out");
    String java = Commands.word(Path.of(System.getProperty("java.home"), "bin", "java").toString());
    ProcessBuilder builder =
        new ProcessBuilder(
            "/usr/bin/script",
            "-qec",
            java
                + " -XX:TieredStopAtLevel=1 io.balsa.Main get knone --count --user u --endpoints "
                + url
                + " >"
                + Commands.word(out.toString()),
            "/dev/null");
    builder.environment().put("CLASSPATH", System.getProperty("java.class.path"));
    Process terminal = builder.start();
    try {
      StringBuilder shown = new StringBuilder();
      while (!shown.toString().endsWith("password of u: ")) {
        int next = terminal.getInputStream().read();
        assertThat(next).as("the prompt after " + shown).isNotNegative();
        shown.append((char) next);
      }
      terminal.getOutputStream().write("upw\n".getBytes(StandardCharsets.UTF_8));
      terminal.getOutputStream().flush();

      assertThat(terminal.getInputStream()).asString(StandardCharsets.UTF_8).doesNotContain("upw");
      assertThat(terminal.waitFor()).isZero();
      assertThat(out).hasContent("0");
    } finally {
      terminal.destroy();
    }
  }

  @Test
  void aSnapshotIsSavedByRootOnly() {
    assertFails(save("a"), 1, url + ": etcdserver: user name is empty: log in with --user\n");
    assertFails(save("a", "--user=u:upw"), 1, url + ": etcdserver: permission denied\n");
    assertFails(save("a", "--user", "u:no"), 1, url + ": user u: " + FAILED);
    assertThat(dir.resolve("a")).doesNotExist();
    assertThat(save("b", "--user", "root:rootpw").exitCode()).isZero();
    assertThat(run(Map.of("BALSA_USER", "\"root:rootpw\"\n"), "c").exitCode()).isZero();
    assertThat(dir.resolve("c")).isNotEmptyFile();
    assertFails(
        run(Map.of("BALSA_USER", "root:rootpw"), "d", "--user", "u:upw"),
        1,
        url + ": etcdserver: permission denied\n");
    assertThat(Files.exists(dir.resolve("d"))).isFalse();
  }

  /** It holds values and the hashes of passwords. */
  @Test
  void onlyTheOwnerCanReadASnapshot() throws Exception {
    for (String old :
        List.of("mine", "mine.part")) { // The second is left by a run that was killed.
      Files.createFile(
          dir.resolve(old),
          PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rw-r--r--")));
    }

    assertThat(save("mine", "--user", "root:rootpw").exitCode()).isZero();

    assertThat(Files.getPosixFilePermissions(dir.resolve("mine")))
        .isEqualTo(PosixFilePermissions.fromString("rw-------"));
    assertThat(dir.resolve("mine.part")).doesNotExist();
  }

  @Test
  void aSnapshotIsAskedOfTheFirstMemberThatAnswers() {
    String both = Ports.freeUrl() + "," + url;

    assertThat(
            Console.run(
                    "snapshot",
                    "save",
                    dir.resolve("e").toString(),
                    "--endpoints=" + both,
                    "--user=root:rootpw")
                .exitCode())
        .isZero();
  }

  @Test
  void saysWhyAFileCannotBeWritten() {
    assertFails(
        save("no/such/place", "--user=root:rootpw"),
        1,
        "cannot write " + dir.resolve("no/such/place") + ": there is no such directory\n");
  }

  @Test
  void statusIsAskedOnBehalfOfAUser() {
    assertThat(Console.run("status", "--endpoints", url, "--user", "u:upw").exitCode()).isZero();
    assertFails(
        Console.run("status", "--endpoints", url),
        1,
        url + "/v1/members answers 401: log in with --user\n");
    assertFails(
        Console.run("status", "--endpoints", url, "--user", "u:no"),
        1,
        url + ": user u: " + FAILED);
  }

  @Test
  void storesAreComparedOnBehalfOfTheirUsers() {
    String[] both = {"compare", "--from", url, "--to", url};
    assertThat(compare(both, "--from-user=root:rootpw", "--to-user=root:rootpw").out())
        .contains("equal: ");
    assertFails(
        compare(both, "--from-user=u:upw", "--to-user=root:rootpw"),
        1,
        "from: " + url + ": etcdserver: permission denied\n");
    assertFails(
        compare(both, "--from-user=root:rootpw"),
        1,
        "to: " + url + ": etcdserver: user name is empty\n");
    assertFails(
        compare(both, "--from-user=root:rootpw", "--to-user=root:no"),
        1,
        "to: " + url + ": " + FAILED);
  }

  private static Console compare(String[] both, String... more) {
    String[] arguments = new String[both.length + more.length];
    System.arraycopy(both, 0, arguments, 0, both.length);
    System.arraycopy(more, 0, arguments, both.length, more.length);
    return Console.run(arguments);
  }

  @Test
  void aPasswordIsAskedForAndNeverPrinted() throws Exception {
    User asked = User.of("--user", "u", name -> "of " + name);
    assertThat(asked.password()).isEqualTo("of u");
    assertThat(asked).hasToString("u");
    assertThat(User.of("--user", "u:a:b", name -> null)).isEqualTo(new User("u", "a:b"));
    assertThat(User.of("--user", "u:", name -> "x").password()).isEmpty();
    assertThat(User.of("BALSA_USER", "", name -> "x")).isEqualTo(User.NOBODY);
    assertThatThrownBy(() -> User.of("--user", ":secret", name -> "x"))
        .isInstanceOf(BadSettingException.class)
        .hasMessageNotContaining("secret");
    assertThatThrownBy(() -> User.of("--user", "u", name -> null))
        .isInstanceOf(BadSettingException.class)
        .hasMessageContaining("no terminal");
  }
}
