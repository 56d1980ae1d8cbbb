package io.balsa.port;

import static org.assertj.core.api.Assertions.assertThat;

import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.buffer.Buffer;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;

/** Room for answers: 100 bytes for those that wait, 200 for all. For streams: 40,000. */
class ResponsePoolTest {
  private final AtomicInteger scheduledChecks = new AtomicInteger();
  private final ResponsePool pool =
      new ResponsePool(
          new PortMemory(1 << 20, 200, 40_000, 1, 0), scheduledChecks::incrementAndGet);
  private final List<String> admitted = new ArrayList<>();

  private void wait(String name, long bytes) {
    pool.whenRoomForAnswer(bytes, () -> admitted.add(name));
  }

  @Test
  void answersAreAdmittedInTurn() {
    wait("first", 60);
    wait("long", 80);
    wait("short", 10);
    assertThat(admitted).containsExactly("first");
    assertThat(pool.hasRoomForAnswer(1)).isFalse();

    pool.releaseAnswer(60);
    assertThat(admitted).containsExactly("first", "long", "short");
  }

  @Test
  void oneAnswerHasRoomHoweverLongItIs() {
    wait("longest", 1_000);
    wait("next", 1);
    assertThat(admitted).containsExactly("longest");
    pool.releaseAnswer(1_000);
    assertThat(admitted).containsExactly("longest", "next");
    pool.releaseAnswer(1);
    assertThat(pool.tryHoldAnswer(1_000)).isTrue();
  }

  @Test
  void anAnswerThatCannotWaitIsRefusedWhereTheRoomIsUsedUp() {
    wait("first", 100);
    assertThat(pool.tryHoldAnswer(100)).isTrue();
    assertThat(pool.tryHoldAnswer(1)).isFalse();
    pool.releaseAnswer(100);
    assertThat(pool.tryHoldAnswer(1)).isTrue();
  }

  @Test
  void onlyALoneAnswerGrowsPastTheLimitAndNotWithoutBound() {
    assertThat(pool.tryHoldMore(0, 150)).isTrue();
    assertThat(pool.tryHoldAnswer(10)).isTrue();
    assertThat(pool.tryHoldMore(150, 4 << 20)).isFalse();
    pool.releaseAnswer(10);
    assertThat(pool.tryHoldMore(150, 4 << 20)).isTrue();
    assertThat(pool.tryHoldMore(150 + (4 << 20), 1)).isFalse();
  }

  @Test
  void manyThatHaveGivenUpMakeRoomAtOnce() {
    wait("first", 100);
    for (int i = 0; i < 100_000; i++) {
      pool.whenRoomForAnswer(100, () -> pool.releaseAnswer(100));
    }
    wait("last", 100);
    pool.releaseAnswer(100);
    assertThat(admitted).containsExactly("first", "last");
  }

  @Test
  void stalledStreamsAreCutOffWhenAnotherCanSendNothing() {
    Client stalled = new Client();
    Client other = new Client();
    stalled.stream.send(out -> out.appendBytes(new byte[10_000]));
    assertThat(other.stream.hasRoomFor(1_000)).as("a short message").isTrue();
    pool.check(System.nanoTime() + TimeUnit.SECONDS.toNanos(11));
    assertThat(other.stream.hasRoomFor(50_000)).isFalse();
    pool.check(System.nanoTime());
    assertThat(other.stream.hasRoomFor(50_000)).isFalse();

    pool.check(System.nanoTime() + TimeUnit.SECONDS.toNanos(11));

    assertThat(stalled.stream.hasRoomFor(0)).isFalse();
    assertThat(other.hadRoomWhenWoken).isTrue();
  }

  @Test
  void checksAreScheduledOnlyWhileAStreamWaits() {
    Client stalled = new Client();
    Client other = new Client();
    other.wantedBytes = 50_000;
    stalled.stream.send(out -> out.appendBytes(new byte[10_000]));
    assertThat(scheduledChecks).hasValue(0);

    assertThat(other.stream.hasRoomFor(50_000)).isFalse();
    assertThat(scheduledChecks).hasValue(1);
    pool.check(System.nanoTime());
    assertThat(scheduledChecks).hasValue(2);

    pool.check(System.nanoTime() + TimeUnit.SECONDS.toNanos(11));
    assertThat(scheduledChecks).hasValue(2);
  }

  @Test
  void stalledStreamsStayWhenAnotherHasCaughtUpSinceItWasRefused() {
    Client stalled = new Client();
    Client reader = new Client();
    stalled.stream.send(out -> out.appendBytes(new byte[10_000]));
    reader.wantedBytes = 9_000;
    reader.stream.send(out -> out.appendBytes(new byte[9_000]));
    assertThat(reader.hadRoomWhenWoken).isFalse();
    reader.written.complete();
    assertThat(reader.hadRoomWhenWoken).isTrue();

    pool.check(System.nanoTime() + TimeUnit.SECONDS.toNanos(11));

    assertThat(stalled.stream.bufferedBytes())
        .isEqualTo(10_000 + ResponseStream.WRITE_OVERHEAD_BYTES);
  }

  @Test
  void stalledStreamsAreCutOffWhenAnotherHasCaughtUpAndStillHasNoRoom() {
    Client stalled = new Client();
    Client reader = new Client();
    stalled.stream.send(out -> out.appendBytes(new byte[10_000]));
    reader.stream.send(out -> out.appendBytes(new byte[9_000]));
    reader.written.complete();
    assertThat(reader.hadRoomWhenWoken).isFalse();

    pool.check(System.nanoTime() + TimeUnit.SECONDS.toNanos(11));

    assertThat(stalled.stream.bufferedBytes()).isZero();
    assertThat(reader.hadRoomWhenWoken).isTrue();
  }

  @Test
  void pendingWritesCountWithTheirOverheadUntilTheyCompleteOrTheStreamCloses() {
    Client reader = new Client();
    Client stalled = new Client();
    for (int i = 0; i < 25; i++) {
      reader.stream.send(out -> out.appendString("x"));
      stalled.stream.send(out -> out.appendString("x"));
    }
    assertThat(pool.isCrowded()).as("with 50 pending writes of one byte").isTrue();

    reader.written.complete();
    assertThat(reader.stream.isDrained()).isTrue();
    stalled.stream.close();
    assertThat(pool.streamingBytes()).isZero();
  }

  /** Reads nothing until the test completes {@link #written}. */
  private final class Client implements ResponseStream.Producer {
    final ResponseStream stream = new ResponseStream(pool, Runnable::run, this);
    final Promise<Void> written = Promise.promise();
    long wantedBytes = 50_000;
    boolean hadRoomWhenWoken;

    @Override
    public void produce() {
      hadRoomWhenWoken = stream.hasRoomFor(wantedBytes);
    }

    @Override
    public Future<Void> write(Buffer part) {
      return written.future();
    }

    @Override
    public void cutOff() {
      stream.close();
    }
  }
}
