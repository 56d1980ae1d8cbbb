package io.balsa.cli;

import static io.balsa.kit.Await.failure;
import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.Balsa;
import io.balsa.BalsaOptions;
import io.balsa.config.Flag;
import io.balsa.config.RestoreConfig;
import io.balsa.config.Settings;
import io.balsa.engine.MemberInfo;
import io.balsa.kit.TempMember;
import io.balsa.kit.TestMember;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Commands find the server's data directory where the server does, and touch no foreign one. */
class SettingSourcesTest {
  @TempMember private static MemberCommands member;
  private static String backup;

  @TempDir private Path directory;

  @BeforeAll
  static void save(@TempDir Path shared) {
    backup = shared.resolve("backup.db").toString();

    member.put("k", "v");
    Console saved = Console.run("snapshot", "save", backup, "--endpoints", member.url);
    assertThat(saved.exitCode()).as(saved.err()).isZero();
  }

  @ParameterizedTest
  @ValueSource(strings = {"BALSA_", "ETCD_", "file"})
  @Tag("extended")
  void restoreWalAndRecoverReadTheSourcesOfTheServer(String source) throws IOException {
    Path data = directory.resolve("data");
    Path file = Files.writeString(directory.resolve("b.yaml"), "name: n7\ndata-dir: " + data);
    Map<String, String> environment =
        source.equals("file")
            ? Map.of("BALSA_CONFIG_FILE", file.toString())
            : Map.of(
                source + "NAME", "n7",
                source + "DATA_DIR", data.toString(),
                source + "CERT_FILE", "/not/mounted/here");

    assertThat(Console.run(environment, "snapshot", "restore", backup).out())
        .startsWith("restored member n7 into " + data + ": revision 2, 1 keys")
        .containsPattern("new ones begin at about [0-9]{13,}");
    assertThat(Console.run(environment, "wal", "verify").out()).isEqualTo("clean\n");
    assertThat(Console.run("wal", "verify", "--config-file", file.toString()).exitCode()).isZero();
    assertThat(Console.run(environment, "recover").out()).contains("(n7)", "is the only voter");
  }

  /** Each would otherwise become a cluster of its own. */
  @Test
  void aRestoreWithDiscoveryHasAllFounders() throws Exception {
    Map<String, String> environment = Map.of("BALSA_NAME", "n1", "BALSA_FOUNDERS", "n1,n2,n3");
    Map<Flag, String> alone = Map.of(Flag.INITIAL_CLUSTER, "n1=http://127.0.0.1:2380");

    assertThat(RestoreConfig.of(Settings.of(Map.of(), environment)).initialCluster().members())
        .extracting(MemberInfo::name)
        .containsExactly("n1", "n2", "n3");
    assertThat(RestoreConfig.of(Settings.of(alone, environment)).initialCluster().members())
        .hasSize(1);
    assertThat(Console.run(environment, "snapshot", "restore", backup, "--name", "n4").err())
        .startsWith("balsa: BALSA_FOUNDERS \"n1,n2,n3\": must name this member");
  }

  @ParameterizedTest
  @CsvSource({
    "member/snap/db, is an etcd data directory",
    "member/wal/0000000000000000-0000000000000000.wal, is an etcd data directory",
    "member/list.txt, has neither the identity nor the log of a Balsa member",
    "member, has neither the identity nor the log of a Balsa member"
  })
  void aForeignDirectoryIsNamedAndLeftAlone(String file, String reason) throws IOException {
    create(file);
    String data = directory.toString();
    BalsaOptions options = TestMember.options(directory);
    String atStart = failure(Balsa.start(member.vertx, options)).getMessage();

    assertThat(
            List.of(
                atStart,
                Console.run("snapshot", "restore", backup, "--data-dir", data).err(),
                Console.run("recover", "--yes", data).err(),
                Console.run("wal", "verify", data).err()))
        .allSatisfy(line -> assertThat(line).contains(reason).doesNotContain("empty", "remove"));
    assertThat(directory.toFile().list()).containsExactly("member");
  }

  @Test
  void devAndServerRefuseTheDirectoryOfTheOther() throws IOException {
    create("dev/n1/member/identity");
    create("server/member/identity");
    Map<String, String> ofDev = Map.of("BALSA_DATA_DIR", directory.resolve("dev").toString());
    Map<String, String> ofServer = Map.of("BALSA_DATA_DIR", directory.resolve("server").toString());

    assertThat(Console.run(ofDev, "server").err()).contains("as balsa dev creates them");
    assertThat(Console.run(ofDev, "snapshot", "restore", backup).exitCode()).isEqualTo(2);
    assertThat(Console.run(ofServer, "dev").err()).contains("has the data of a server");
    assertThat(directory.resolve("dev").toFile().list()).containsExactly("n1");
  }

  @Test
  void theHelpHasHeadingsAndNamesOnlyFlagsOfItsCommand() {
    assertThat(Console.run("server", "--help").out())
        .containsSubsequence(
            "\nMember:\n", "--config-file=", "\nHazelcast:\n", "\nAccess:\n", "--cors=", "--help");
    assertThat(Console.run("snapshot", "restore", "--help").out()).contains("--listen-peer-urls=");
  }

  private void create(String file) throws IOException {
    Files.createDirectories(directory.resolve(file).getParent());
    Files.createFile(directory.resolve(file));
  }
}
