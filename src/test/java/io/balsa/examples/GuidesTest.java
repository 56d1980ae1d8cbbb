package io.balsa.examples;

import static io.balsa.kit.Await.until;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.balsa.client.RefusedException;
import io.balsa.jdk.BalsaMember;
import io.balsa.jdk.BalsaStore;
import io.balsa.jdk.FencedLock;
import io.balsa.jdk.Leadership;
import io.balsa.jdk.MemberSettings;
import io.balsa.jdk.Operation;
import io.balsa.jdk.Txn;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/** The examples of {@code docs/guides.md} that no other test runs. */
class GuidesTest {
  private final List<Long> billed = new ArrayList<>();

  private void bill(long fencingToken) {
    billed.add(fencingToken);
  }

  private void billOnce(BalsaStore balsa, String day) {
    FencedLock lock = balsa.lock("billing");
    if (lock.tryLock()) {
      try {
        if (balsa.get("billed/" + day).isEmpty()) {
          bill(lock.fencingToken());
          balsa.txn(new Txn().when(lock.held()).then(Operation.put("billed/" + day, "done")));
        }
      } finally {
        lock.unlock();
      }
    }
  }

  @Test
  void aDayIsBilledOnce() {
    try (BalsaMember balsa = BalsaMember.startTemporary()) {
      billOnce(balsa, "monday");
      billOnce(balsa, "monday");
      billOnce(balsa, "tuesday");
    }

    assertThat(billed).hasSize(2).isSorted();
  }

  @Test
  void aSoleCandidateLeads() {
    try (BalsaMember balsa = BalsaMember.startTemporary();
        Leader leader = new Leader(balsa, "web-1")) {
      until(() -> leader.leadership().isPresent());
    }
  }

  @Test
  void aLeaderThatHasLostCampaignsAgain() {
    try (BalsaMember balsa = BalsaMember.startTemporary();
        Leader leader = new Leader(balsa, "web-1")) {
      until(() -> leader.leadership().isPresent());
      long first = leader.leadership().orElseThrow().fencingToken();

      balsa.delete(balsa.election("importer").leader().orElseThrow().key());

      until(() -> leader.leadership().map(Leadership::fencingToken).orElse(0L) > first);
    }
  }

  @Test
  void aShowIsNotOverbooked() {
    try (BalsaMember balsa =
        BalsaMember.startTemporary(new MemberSettings().addMachine(new Seats()))) {
      int left = balsa.machine(Seats.TYPE).submit(new Seats.Book("hamlet", 60));

      assertThat(left).isEqualTo(40);
      assertThatThrownBy(() -> balsa.machine(Seats.TYPE).submit(new Seats.Book("hamlet", 41)))
          .isInstanceOf(RefusedException.class)
          .hasMessage("not enough seats for hamlet");
    }
  }
}
