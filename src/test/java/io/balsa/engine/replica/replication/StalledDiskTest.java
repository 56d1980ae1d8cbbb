package io.balsa.engine.replica.replication;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.data.Bytes;
import io.balsa.engine.replica.replication.Proposals.Pending;
import java.util.Random;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Tests that the limit on proposals in flight recovers after a slow disk has stalled once. The load
 * is 100 puts of 10 kB a second. Each write to the disk takes 500 ms, whatever its size.
 */
class StalledDiskTest {
  private static final Client CLIENT = new Client("api", 1);
  private static final Bytes PUT = Bytes.wrap(new byte[10_000]);
  private static final long PUT_INTERVAL_MILLIS = 10;
  private static final long TICK_MILLIS = 100;
  private static final long WRITE_MILLIS = 500;
  private static final long TIMEOUT_NANOS = TimeUnit.SECONDS.toNanos(7);

  private final Proposals proposals = new Proposals(1, 1, 1 << 30, 1 << 30, new Random(1));
  private long nowMillis;
  private long writeEndMillis;
  // These count the proposals that have reached each stage.
  private int sent;
  private int writing;
  private int applied;
  private int refused;

  private void run(long millis) {
    for (long end = nowMillis + millis; nowMillis < end; nowMillis += PUT_INTERVAL_MILLIS) {
      long now = TimeUnit.MILLISECONDS.toNanos(nowMillis);
      if (nowMillis >= writeEndMillis) {
        int written = writing;
        writing = sent;
        writeEndMillis = nowMillis + WRITE_MILLIS;
        while (applied < written) {
          proposals.applied(++applied, now);
        }
      }
      if (nowMillis % TICK_MILLIS == 0) {
        proposals.tick(now);
        refused += proposals.takeIf(each -> proposals.isHopeless(each, now)).size();
      }
      Caller caller = new Caller(CLIENT, 0);
      proposals.add(
          new Pending(
              caller, PUT, Proposals.Cost.NONE, null, null, null, now, now + TIMEOUT_NANOS));
      sent += proposals.send(1, true, now).size();
    }
  }

  @ParameterizedTest
  @ValueSource(longs = {1_000, 3_000, 5_000})
  void aLoadThatFitsIsNotRefusedAfterAStall(long stallMillis) {
    run(15_000);

    writeEndMillis += stallMillis;
    run(20_000);

    assertThat(refused).isZero();
    assertThat(proposals.size()).as("open puts, which are those of two writes").isLessThan(110);
  }
}
