package io.balsa.examples;

import static io.balsa.kit.Await.until;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.balsa.cli.Console;
import io.balsa.client.RefusedException;
import io.balsa.jdk.BalsaMember;
import io.balsa.jdk.MemberSettings;
import io.balsa.jdk.Scope;
import io.balsa.jdk.SharedValue;
import io.balsa.kit.Ports;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.Stream;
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

  record Tuning(int batchSize, boolean isPaused) {}

  @Test
  void typedSettingsFollowAnUpdateAndAnEdit() {
    String url = Ports.freeUrl();
    try (BalsaMember balsa =
        BalsaMember.startTemporary(new MemberSettings().listenClientUrls(url))) {
      AtomicReference<Tuning> current = new AtomicReference<>();

      SharedValue<Tuning> tuning = balsa.value("tuning", Tuning.class, new Tuning(100, false));
      tuning.observe(current::set);
      tuning.update(old -> new Tuning(old.batchSize(), true));

      until(() -> current.get().equals(new Tuning(100, true)));
      Console.run("put", "--merge", "tuning", "{\"batchSize\": 500}", "--endpoints", url);
      until(() -> current.get().equals(new Tuning(500, true)));
    }
  }

  @Test
  void aUserGetsABurstAndThenTheRate() {
    try (BalsaMember balsa =
        BalsaMember.startTemporary(new MemberSettings().addMachine(new RateLimit()))) {
      long start = System.nanoTime();

      long allowed =
          Stream.generate(() -> balsa.machine(RateLimit.TYPE).submit(new RateLimit.Call("ada")))
              .limit(100)
              .filter(isAllowed -> isAllowed)
              .count();

      long millis = Duration.ofNanos(System.nanoTime() - start).toMillis();
      assertThat(allowed).isBetween(50L, 51 + millis / 100);
      assertThat(balsa.machine(RateLimit.TYPE).submit(new RateLimit.Call("bob"))).isTrue();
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
