package io.balsa.cli;

import static io.balsa.cli.ClusterOptions.login;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.balsa.client.BalsaClientOptions;
import io.balsa.config.BadSettingException;
import io.balsa.doctor.Commands;
import io.balsa.kit.Http;
import io.balsa.kit.Ports;
import io.balsa.kit.TempMember;
import io.balsa.kit.TestMember;
import io.balsa.kit.TestUsers;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** The commands that talk to a cluster which enforces users. */
@Tag("extended")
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
    return Console.run(
        environment,
        with(more, "snapshot", "save", dir.resolve(file).toString(), "--endpoints=" + url));
  }

  private static Console compare(String... users) {
    return Console.run(with(users, "compare", "--from", url, "--to", url));
  }

  private static String[] with(String[] more, String... command) {
    return Stream.concat(Stream.of(command), Stream.of(more)).toArray(String[]::new);
  }

  private static void assertFails(Console console, int exitCode, String line) {
    assertThat(console).isEqualTo(new Console(exitCode, "", "balsa: " + line));
  }

  @Test
  void aMeasurementLogsIn() {
    String[] options = {"--endpoints", url, "--seconds=1", "--warm-up=0", "--rate=5"};

    assertThat(Console.run(with(options, "bench", "put", "--user=root:rootpw")).exitCode())
        .isZero();
    Console refused = Console.run(with(options, "bench", "put", "--user=u:upw"));
    assertThat(refused.out()).contains("\nfailed 5: etcdserver: permission denied\n");
    assertThat(refused.exitCode()).isEqualTo(1);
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
    Files.createFile(
        dir.resolve("mine"),
        PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rw-r--r--")));

    assertThat(save("mine", "--user", "root:rootpw").exitCode()).isZero();

    assertThat(Files.getPosixFilePermissions(dir.resolve("mine")))
        .isEqualTo(PosixFilePermissions.fromString("rw-------"));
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
  void aUserNeedsNoPermissionOnJobsForLocksAndNoneOnOtherJobsForOne() {
    TestUsers users = new TestUsers(url);
    String root = users.token("root");
    users.permit(root, "READWRITE", "balsa/lock/", "balsa/lock0");
    users.permit(root, "READWRITE", "balsa/job/own/", "balsa/job/own0");
    for (String key : List.of("lock/plain/1", "job/own/lock/1", "job/other/lock/1")) {
      Http.send("PUT", url + "/v1/kv/balsa/" + key, "web-1", "Authorization", root);
    }

    assertThat(asUser("lock", "list").out()).hasLineCount(2).contains("\nplain ");
    assertThat(asUser("job", "list", "own").out()).containsPattern("lock holder +web-1");
    assertThat(asUser("job", "list").err()).contains("permission denied");
    assertThat(asUser("doctor").out()).endsWith("healthy: 1 member\n");
    assertThat(asUser("lock", "break", "--yes", "job/other").err()).contains("permission denied");
    assertFails(asUser("lock", "break", "--yes", "other"), 4, "refused: nobody holds other\n");
    assertThat(asUser("lock", "break", "--yes", "plain").exitCode()).isZero();
    assertThat(asUser("lock", "break", "--yes", "job/own").exitCode()).isZero();
  }

  private static Console asUser(String... command) {
    return Console.run(with(new String[] {"--endpoints", url, "--user", "u:upw"}, command));
  }

  @Test
  void storesAreComparedOnBehalfOfTheirUsers() {

    assertThat(compare("--from-user=root:rootpw", "--to-user=root:rootpw").out())
        .contains("equal: ");
    assertFails(
        compare("--from-user=u:upw", "--to-user=root:rootpw"),
        1,
        "from: " + url + ": etcdserver: permission denied\n");
    assertFails(
        compare("--from-user=root:rootpw"), 1, "to: " + url + ": etcdserver: user name is empty\n");
    assertFails(
        compare("--from-user=root:rootpw", "--to-user=root:no"), 1, "to: " + url + ": " + FAILED);
  }

  @Test
  void aPasswordIsAskedForAndNeverPrinted() throws Exception {
    BalsaClientOptions asked = login("--user", "u", name -> "of " + name);

    assertThat(asked.getPassword()).isEqualTo("of u");
    assertThat(asked.toString()).doesNotContain("of u");
    assertThat(login("--user", "u:a:b", name -> null).getPassword()).isEqualTo("a:b");
    assertThat(login("--user", "u:", name -> "x").getPassword()).isEmpty();
    assertThat(login("BALSA_USER", "", name -> "x").getUser()).isNull();
    assertThatThrownBy(() -> login("--user", ":secret", name -> "x"))
        .isInstanceOf(BadSettingException.class)
        .hasMessageNotContaining("secret");
    assertThatThrownBy(() -> login("--user", "u", name -> null))
        .isInstanceOf(BadSettingException.class)
        .hasMessageContaining("no terminal");
  }
}
