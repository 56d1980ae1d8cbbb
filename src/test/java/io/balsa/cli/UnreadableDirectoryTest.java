package io.balsa.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.jdk.BalsaMember;
import io.balsa.jdk.MemberSettings;
import io.balsa.kit.Ports;
import io.balsa.kit.Subprocess;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests that data which a member lacks permission to read is not mistaken for foreign, corrupt or
 * missing data.
 */
@Tag("extended")
@EnabledOnOs(OS.LINUX)
class UnreadableDirectoryTest {
  private static final boolean IS_ROOT = System.getProperty("user.name").equals("root");
  private static final List<String> PARTS =
      List.of(
          "", "lock", "member", "member/identity", "member/wal", "member/snap", "member/values");

  @Test
  void everyWayInNamesTheOwnerAndTheCure(@TempDir Path directory) throws Exception {
    Path data = directory.resolve("data");
    ProcessBuilder child =
        Subprocess.java(
            "-XX:TieredStopAtLevel=1",
            Visits.class.getName(),
            data.toString(),
            Ports.freeUrl(),
            Ports.freeUrl());
    if (IS_ROOT) { // Without these capabilities, file permissions apply to root too.
      Subprocess.assumeInstalled("setpriv");
      child
          .command()
          .addAll(0, List.of("setpriv", "--bounding-set=-dac_override,-dac_read_search"));
    }

    String printed = Subprocess.run(child.redirectErrorStream(true)).ok();

    String owner = "belongs to " + (IS_ROOT ? "nobody" : System.getProperty("user.name"));
    String cure = IS_ROOT ? "chown -R root " + data : "chmod -R u+rwX " + data;
    for (String part : PARTS) {
      String unreadable = data.resolve(part) + " is unreadable";
      for (String way : List.of("server", "embedded", "managed")) {
        assertThat(line(printed, way + " " + part + ":")).contains(unreadable, owner, cure);
      }
      assertThat(line(printed, "doctor " + part + ":"))
          .contains(unreadable, owner, "chown -R")
          .doesNotContain("corrupt", "no data", "Exception");
    }
    assertThat(printed).contains("afterwards: kept");
    assertThat(data.resolve("member.damaged")).doesNotExist();
  }

  private static String line(String printed, String start) {
    return printed.lines().filter(line -> line.startsWith(start)).findFirst().orElse(printed);
  }

  /**
   * Makes each part of a data directory unreadable in turn. Prints the errors of the server, an
   * embedded member, a managed member and {@code doctor}.
   */
  static final class Visits {
    public static void main(String[] arguments) throws IOException {
      Path data = Path.of(arguments[0]);
      String peer = arguments[1];
      String nowhere = arguments[2];
      try (BalsaMember member = BalsaMember.start(settings(data, peer))) {
        member.put("k", "v");
      }
      for (String part : PARTS) {
        Path path = data.resolve(part);
        String mode = PosixFilePermissions.toString(Files.getPosixFilePermissions(path));
        restrict(path, "---------", "nobody");
        Console console =
            Console.run(
                Map.of("BALSA_DATA_DIR", data.toString()),
                "server",
                "--listen-client-urls=http://127.0.0.1:0",
                "--listen-peer-urls=" + peer);
        print("server", part, console.err());
        print("embedded", part, refusal(settings(data, peer)));
        print(
            "managed",
            part,
            refusal(settings(data, peer).set("membership", "managed").set("seeds", nowhere)));
        console = Console.run("doctor", "--endpoints", nowhere, data.toString());
        print("doctor", part, console.out() + console.err());
        restrict(path, mode, "root");
      }
      try (BalsaMember member = BalsaMember.start(settings(data, peer))) {
        System.out.println("afterwards: " + (member.get("k").isPresent() ? "kept" : "lost"));
      }
      Runtime.getRuntime().halt(0); // The server's shutdown hooks would set the exit code.
    }

    private static MemberSettings settings(Path data, String peer) {
      return new MemberSettings()
          .set("dataDir", data.toString())
          .set("name", "default")
          .set("listenClientUrls", "none")
          .listenPeerUrl(peer);
    }

    private static void restrict(Path path, String mode, String owner) throws IOException {
      if (IS_ROOT) {
        Files.setOwner(
            path,
            path.getFileSystem().getUserPrincipalLookupService().lookupPrincipalByName(owner));
      } else {
        Files.setPosixFilePermissions(path, PosixFilePermissions.fromString(mode));
      }
    }

    private static String refusal(MemberSettings settings) {
      try {
        BalsaMember.start(settings).close();
        return "started";
      } catch (RuntimeException e) {
        return e.getMessage();
      }
    }

    private static void print(String way, String part, String text) {
      System.out.println(way + " " + part + ": " + text.replace('\n', ' '));
    }
  }
}
