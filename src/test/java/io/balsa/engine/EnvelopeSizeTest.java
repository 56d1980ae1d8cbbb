package io.balsa.engine;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.data.Bytes;
import io.balsa.mvcc.auth.Credentials;
import org.junit.jupiter.api.Test;

/** Tests that a payload retains about as much memory as the budget reserves for it. */
class EnvelopeSizeTest {
  private static final Bytes LARGE = Bytes.wrap(new byte[12_000]);

  private static int retainedBytes(MachineEntry entry) {
    return Envelope.encode(entry).unsafeBuffer().array().length;
  }

  @Test
  void aSubmittedCommandLeavesLittleSpareRoom() {
    MachineEntry.Submission submission =
        new MachineEntry.Submission(
            "m", MachineEntry.Submission.Kind.COMMAND, LARGE, null, Credentials.NOBODY, 3, 7_000);

    assertThat(retainedBytes(submission)).isBetween(12_000, 12_300);
  }

  @Test
  void anEntryWhoseSizeIsNotEstimatedLeavesLittleSpareRoom() {
    assertThat(retainedBytes(new MachineEntry.Trial("m", LARGE, 1))).isBetween(12_000, 12_300);
  }
}
