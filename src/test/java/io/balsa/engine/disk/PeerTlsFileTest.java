package io.balsa.engine.disk;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.balsa.engine.membership.identity.TlsTransition.Stage;
import io.balsa.storage.DataDir;
import io.balsa.storage.file.LocalFileSystem;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class PeerTlsFileTest {
  @TempDir Path root;

  @Test
  void aCorruptFileKeepsThePortClosed() throws Exception {
    Files.writeString(root.resolve("peer-tls"), "");
    try (DataDir directory = DataDir.open(new LocalFileSystem(), root)) {
      PeerTlsFile note = new PeerTlsFile(directory);

      assertThat(note.start(true)).isEqualTo(Stage.SEALED);
      assertThatThrownBy(note::startWithoutSecret).hasMessageContaining("cluster with a secret");
    }
  }

  @Test
  void aDirectoryThatOnlyWaitedWithASecretMayBecomeAMemberWithout() throws Exception {
    try (DataDir directory = DataDir.open(new LocalFileSystem(), root)) {
      PeerTlsFile note = new PeerTlsFile(directory);
      assertThat(note.start(false)).isEqualTo(Stage.STRICT);

      note.startWithoutSecret();
      Files.createDirectory(root.resolve("member"));
      note.startWithoutSecret();

      assertThat(note.start(false)).isEqualTo(Stage.MIXED);
    }
  }

  @Test
  void dataThatWasSetAsideCountsAsHistory() throws Exception {
    Files.createDirectory(root.resolve("member.damaged"));
    try (DataDir directory = DataDir.open(new LocalFileSystem(), root)) {
      assertThat(new PeerTlsFile(directory).start(false)).isEqualTo(Stage.MIXED);
    }
  }
}
