package io.balsa.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.kit.TempMember;
import io.balsa.kit.TestMember;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests {@code balsa put} with a value so large that a member does not read it to its end. */
class LargePutTest {
  @TempMember private static TestMember member;

  @Test
  void aValueFarAboveTheLimitIsRefused(@TempDir Path folder) throws IOException {
    Path file = Files.write(folder.resolve("value"), new byte[30_000_000]);

    Console put = new MemberCommands(member).run("put", "k", "--file", file.toString());

    assertThat(put.exitCode()).as(put.err()).isEqualTo(BalsaCommand.FAILED);
    assertThat(put.err()).contains("at most 1572864 bytes, but has 30000000");
  }
}
