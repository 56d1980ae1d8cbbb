package io.balsa.examples;

import static java.util.concurrent.TimeUnit.SECONDS;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.balsa.client.BalsaClient;
import io.balsa.jdk.BalsaStore;
import io.balsa.jdk.Hold;
import io.balsa.jdk.JobRun;
import io.balsa.jdk.LockLostException;
import io.balsa.jdk.Operation;
import io.balsa.jdk.Routine;
import io.balsa.jdk.TestStore;
import io.balsa.jdk.Txn;
import io.balsa.junit5.BalsaExtension;
import io.balsa.junit5.VertxTestStore;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDate;
import java.time.LocalTime;
import java.time.ZoneId;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/** The programs and tests of {@code docs/testing.md}. */
class TestingTest {
  private static final ZoneId MADRID = ZoneId.of("Europe/Madrid");

  @AutoClose final TestStore store = TestStore.start(Instant.parse("2027-03-27T00:00:00Z"));

  static Routine scheduleBilling(BalsaStore balsa, Consumer<LocalDate> bill) {
    return balsa
        .job("billing", LocalTime.of(2, 30))
        .zone(MADRID)
        .schedule(run -> unbilledDays(run).forEach(bill));
  }

  /** Returns the run's own day, and the days that were missed since the last success. */
  private static List<LocalDate> unbilledDays(JobRun run) {
    LocalDate today = LocalDate.ofInstant(run.periodStart(), MADRID);
    LocalDate first =
        run.lastDone().map(done -> LocalDate.ofInstant(done, MADRID).plusDays(1)).orElse(today);
    return first.datesUntil(today.plusDays(1)).toList();
  }

  @Test
  void billsEachDayOnce() {
    List<String> bills = new CopyOnWriteArrayList<>();
    scheduleBilling(store.connect("a"), day -> bills.add(day + " at " + store.clock().instant()));

    store.advance(Duration.ofHours(60));
    store.jump(Duration.ofDays(3));

    assertThat(bills)
        .containsExactly(
            "2027-03-27 at 2027-03-27T01:30:00Z",
            "2027-03-28 at 2027-03-28T01:00:00Z", // Madrid has no 02:30 on this day.
            "2027-03-29 at 2027-03-29T00:30:00Z",
            "2027-03-30 at 2027-04-01T12:00:00Z", // Missed, like the next day.
            "2027-03-31 at 2027-04-01T12:00:00Z",
            "2027-04-01 at 2027-04-01T12:00:00Z");
  }

  static Routine relayWhileLeading(BalsaStore balsa, String name, Consumer<String> startRelay) {
    return balsa
        .election("relay")
        .whileLeading(
            name,
            scope -> {
              startRelay.accept(name);
              scope.awaitCancellation();
            });
  }

  @Test
  void anotherInstanceTakesOver() throws InterruptedException {
    BlockingQueue<String> started = new LinkedBlockingQueue<>();
    BalsaStore a = store.connect("a");
    relayWhileLeading(a, "a", started::add);
    assertThat(started.poll(30, SECONDS)).isEqualTo("a");
    BalsaStore b = store.connect("b");
    relayWhileLeading(b, "b", started::add);

    store.crash(a);

    assertThat(b.election("relay").leader().orElseThrow().text()).isEqualTo("b");
    assertThat(started.poll(30, SECONDS)).isEqualTo("b");
  }

  static void publish(BalsaStore balsa, Supplier<String> report) {
    balsa.lock("report").run(hold -> write(balsa, hold, report.get()));
  }

  private static void write(BalsaStore balsa, Hold hold, String report) {
    balsa.txn(new Txn().when(hold.held()).then(Operation.put("report", report)));
  }

  @Test
  void aLateWriteIsRejected() {
    BalsaStore a = store.connect("a");
    BalsaStore b = store.connect("b");
    Supplier<String> slowReport =
        () -> {
          store.pause(a);
          publish(b, () -> "new");
          store.resume(a);
          return "old";
        };

    assertThatThrownBy(() -> publish(a, slowReport)).isInstanceOf(LockLostException.class);

    assertThat(b.get("report").orElseThrow().text()).isEqualTo("new");
  }

  @Test
  @ExtendWith(BalsaExtension.class)
  void aCrashFreesTheLock(VertxTestStore store) {
    BalsaClient a = store.connect("a");
    a.lock("report").await();
    var waiting = store.connect("b").lock("report");

    store.crash(a).await();

    assertThat(waiting.succeeded()).isTrue();
  }
}
