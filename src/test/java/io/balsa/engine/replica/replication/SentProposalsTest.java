package io.balsa.engine.replica.replication;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.data.Bytes;
import org.junit.jupiter.api.Test;

class SentProposalsTest {
  private final SentProposals sent = new SentProposals(1_000, 1);

  private void send(int bytes) {
    sent.add(
        new Proposals.Pending(
            new Caller(new Client("api", 1), 0),
            Bytes.wrap(new byte[bytes]),
            Proposals.Cost.NONE,
            null,
            null,
            null,
            0,
            0));
  }

  @Test
  void proposalsWaitWhileTheLimitInBytesIsReached() {
    send(600);
    assertThat(sent.hasRoom()).isTrue();
    send(600);
    assertThat(sent.hasRoom()).isFalse();

    sent.removeApplied(1);

    assertThat(sent.hasRoom()).isTrue();
  }
}
