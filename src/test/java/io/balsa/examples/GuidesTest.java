package io.balsa.examples;

import static io.balsa.kit.Await.until;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.balsa.client.RefusedException;
import io.balsa.jdk.BalsaMember;
import io.balsa.jdk.MemberSettings;
import io.balsa.jdk.Scope;
import org.junit.jupiter.api.Test;

/** The examples of {@code docs/guides.md} that no other test runs. */
class GuidesTest {
  @Test
  void aSoleCandidateLeads() {
    try (BalsaMember balsa = BalsaMember.startTemporary()) {
      balsa.election("importer").whileLeading("web-1", Scope::awaitCancellation);
      until(() -> balsa.election("importer").leader().isPresent());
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
      assertThatThrownBy(() -> balsa.machine(Seats.TYPE).submit(new Seats.Book("hamlet", -500)))
          .hasMessage("book at least one seat");
    }
  }
}
