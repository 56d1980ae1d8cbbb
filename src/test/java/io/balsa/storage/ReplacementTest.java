package io.balsa.storage;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.balsa.storage.file.SimulatedFileSystem;
import io.balsa.storage.file.StorageException;
import io.balsa.storage.wal.WalOptions;
import java.io.IOException;
import java.nio.file.Path;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;

/** The data of a member give way to others at once, whenever the power goes. */
class ReplacementTest {
  private static final Path ROOT = Path.of("/data");
  private static final Path NEXT = ROOT.resolve("draft");
  private static final Identity OLD = new Identity(7, 1, "n1");
  private static final Identity NEW = new Identity(8, 2, "n1");

  private final SimulatedFileSystem files = new SimulatedFileSystem(new SplittableRandom(1));

  private void create(Path root, Identity identity) throws StorageException {
    DataDir directory = DataDir.open(files, root);
    MemberStore.open(directory, identity, new WalOptions(4096, 0), () -> 0).close();
  }

  private Identity found() throws StorageException {
    try (DataDir directory = DataDir.open(files, ROOT)) {
      return directory.identity().orElseThrow();
    }
  }

  @Test
  void leavesTheOldOrTheNewDataWhenThePowerGoesAtAnyCall() throws Exception {
    int replaced = 0;
    boolean isDone = false;
    for (int call = 1; !isDone; call++) {
      for (double survival : new double[] {0, 0.5, 1}) {
        files.format();
        files.clearFaults();
        create(ROOT, OLD);
        create(NEXT, NEW);
        DataDir directory = DataDir.open(files, ROOT);
        files.losePowerAtCall(call);
        try {
          directory.replaceBy(NEXT);
          isDone = true;
        } catch (StorageException powerLost) {
          assertThat(files.hasLostPower()).isTrue();
        }
        files.restart(survival);
        if (isDone) {
          assertThat(found()).isEqualTo(NEW);
        }
        loseItAgain(call % 7);

        Identity found = found();

        assertThat(found).isIn(OLD, NEW);
        assertThat(files.exists(ROOT.resolve(DataDir.REPLACED))).isEqualTo(found.equals(NEW));
        replaced += found.equals(NEW) ? 1 : 0;
      }
    }
    assertThat(replaced).isGreaterThan(5);
  }

  /** While the next start completes what was begun. */
  private void loseItAgain(int call) {
    files.losePowerAtCall(1 + call);
    try {
      found();
    } catch (StorageException powerLost) {
      assertThat(files.hasLostPower()).isTrue();
    }
    files.restart(0.5);
  }

  @Test
  void keepsWhatAnEarlierReplacementLeft() throws StorageException, IOException {
    create(ROOT, OLD);
    create(NEXT, NEW);
    try (DataDir directory = DataDir.open(files, ROOT)) {
      directory.replaceBy(NEXT);
      create(NEXT, OLD);

      assertThatThrownBy(() -> directory.replaceBy(NEXT))
          .hasMessageContaining("member.replaced contains data from an earlier recovery");
    }
    assertThat(found()).isEqualTo(NEW);
    assertThat(files.exists(NEXT.resolve("member"))).isTrue();
  }
}
