package io.balsa.storage;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.charset.StandardCharsets;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class IdentityTest {
  /** Arabic, Persian, Devanagari and Bengali. */
  @ParameterizedTest
  @ValueSource(strings = {"١", "۱", "१", "১"})
  void aFileThatAnEarlierReleaseWroteWithTheDigitsOfItsLocaleIsRead(String one) {
    String lines =
        "balsa " + one + "\ncluster 00000000000000a1\nmember 00000000000000b2\nname n1\n";
    byte[] file = (lines + NoteFile.checksum(lines) + "\n").getBytes(StandardCharsets.UTF_8);

    assertThat(Identity.version(file)).isEqualTo(1);
    assertThat(Identity.decode(file)).isEqualTo(new Identity(0xa1, 0xb2, "n1"));
  }
}
