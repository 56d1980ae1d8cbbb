package io.balsa.verticle.peer;

import static org.assertj.core.api.Assertions.assertThat;

import io.vertx.core.buffer.Buffer;
import java.util.Set;
import org.junit.jupiter.api.Test;

class PeerClocksTest {
  private static final long HOUR = 3_600_000;

  private final long now = 1_000 * HOUR;
  private final PeerClocks clocks = new PeerClocks(() -> now);

  private long afterPing(long sentMillis) {
    clocks.pinged(2, Buffer.buffer().appendLong(sentMillis));
    return clocks.aheadMillis(2);
  }

  @Test
  void pingsTellTheClock() {
    assertThat(afterPing(now + HOUR)).isEqualTo(HOUR);
    afterPing(now - HOUR);
    assertThat(afterPing(now - HOUR)).isEqualTo(-HOUR);

    clocks.retain(Set.of(3L));
    assertThat(clocks.aheadMillis(2)).isZero();
  }

  @Test
  void onePingThatWaitedIsNoSkew() {
    assertThat(afterPing(now - 20_000)).isZero();
    assertThat(afterPing(now - 1)).isEqualTo(-1);
    assertThat(afterPing(now - 20_000)).isEqualTo(-1);
  }
}
