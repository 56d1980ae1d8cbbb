package io.balsa.port.netty;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.channel.embedded.EmbeddedChannel;
import io.vertx.core.Promise;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

/** Tests how many bytes Netty may queue for a socket while a long response is written. */
class WriteBurstsTest {
  private static final int PART_BYTES = 256 << 10;
  private static final int ORDINARY_BYTES = 64 << 10;
  private static final int BURST_BYTES = 256 << 10;

  private final EmbeddedChannel channel = new EmbeddedChannel();
  private long nanos;
  private final WriteBursts bursts = new WriteBursts(channel, () -> nanos);

  /**
   * Writes a part that the client takes after some time, and returns the queue's limit meanwhile.
   */
  private int limitDuring(int partBytes, long millis) {
    Promise<Void> taken = Promise.promise();
    bursts.write(partBytes, taken::future);
    int limit = channel.config().getWriteBufferHighWaterMark();
    nanos += TimeUnit.MILLISECONDS.toNanos(millis);
    taken.complete();
    return limit;
  }

  @Test
  void aFastClientGetsBurstsOnlyDuringLargeParts() {
    assertThat(limitDuring(PART_BYTES, 1)).as("the rate is unknown").isEqualTo(ORDINARY_BYTES);
    assertThat(limitDuring(PART_BYTES, 1)).isEqualTo(BURST_BYTES);
    assertThat(limitDuring(1_000, 0)).isEqualTo(ORDINARY_BYTES);
  }

  @Test
  void aSlowPartEndsTheBursts() {
    limitDuring(PART_BYTES, 1);
    limitDuring(PART_BYTES, 100);

    assertThat(limitDuring(PART_BYTES, 100)).isEqualTo(ORDINARY_BYTES);
  }

  @Test
  void thereAreNoBurstsWithLittleDirectMemory() {
    PiecewiseWrites.install(channel);
    limitDuring(PART_BYTES, 1);

    assertThat(limitDuring(PART_BYTES, 1)).isEqualTo(ORDINARY_BYTES);
  }
}
