package io.balsa.storage;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.storage.file.SimulatedFileSystem;
import io.balsa.storage.file.StorageException;
import io.balsa.storage.wal.WalOptions;
import java.io.IOException;
import java.nio.file.Path;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;

/** Tests that corrupt data is moved aside as a whole, no matter when the power fails. */
class SetAsideTest {
  private static final Path ROOT = Path.of("/data");
  private static final Path KEPT = ROOT.resolve(DataDir.DAMAGED);

  private final SimulatedFileSystem files = new SimulatedFileSystem(new SplittableRandom(1));

  private void create(long member) throws StorageException {
    Identity identity = new Identity(7, member, "n");
    MemberStore.open(DataDir.open(files, ROOT), identity, new WalOptions(4096, 0), () -> 0).close();
  }

  private boolean setAside() throws StorageException {
    try (DataDir directory = DataDir.open(files, ROOT)) {
      return directory.setAside(DataDir.DAMAGED);
    }
  }

  private long keptMember() throws IOException, StorageException {
    Path copy = Path.of("/copy");
    files.createDirectories(copy);
    files.rename(KEPT, copy.resolve("member"));
    assertThat(files.list(DataDir.wal(copy))).isNotEmpty();
    return DataDir.identity(files, copy).orElseThrow().memberId();
  }

  @Test
  void keepsTheNewestDataWhenThePowerGoesAtAnyCall() throws Exception {
    boolean isDone = false;
    for (int call = 1; !isDone; call++) {
      for (double survival : new double[] {0, 0.5, 1}) {
        files.format();
        files.clearFaults();
        create(1);
        setAside();
        create(2);
        DataDir directory = DataDir.open(files, ROOT);
        files.losePowerAtCall(call);
        try {
          isDone = directory.setAside(DataDir.DAMAGED);
        } catch (StorageException powerLost) {
          assertThat(files.hasLostPower()).isTrue();
        }
        files.restart(survival);
        files.clearFaults();

        if (!isDone) {
          setAside();
        }

        assertThat(DataDir.identity(files, ROOT)).isEmpty();
        assertThat(keptMember()).isEqualTo(2);
      }
    }
  }

  @Test
  void keepsOlderDataIfThereIsNoNewer() throws Exception {
    create(1);
    setAside();

    assertThat(setAside()).isFalse();

    assertThat(keptMember()).isEqualTo(1);
  }
}
