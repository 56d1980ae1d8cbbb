package io.balsa.engine.replica.status;

import static io.balsa.engine.replica.SoloReplica.write;
import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.engine.replica.SoloReplica;
import io.balsa.engine.request.Reply;
import io.balsa.engine.request.Request;
import java.util.List;
import org.junit.jupiter.api.Test;

class SampleHistoryTest {
  private final SoloReplica solo = new SoloReplica();

  private List<Reply.Sample> samples() {
    return ((Reply.History) solo.call(new Request.History())).samples();
  }

  @Test
  void tellsHowLongWritesTook() {
    solo.leader(1, 1);
    long ticksPerSecond = secondInTicks();
    long asked = solo.ask(write("a", "1"));
    solo.ticks((int) ticksPerSecond / 2);
    solo.commitProposed();
    solo.ticks((int) ticksPerSecond);

    assertThat(solo.replies).containsKey(asked);
    assertThat(samples())
        .anySatisfy(
            sample -> {
              assertThat(sample.writeMicrosP99()).isBetween(400_000L, 600_000L);
              assertThat(sample.leader()).isEqualTo(1);
              assertThat(sample.term()).isEqualTo(1);
            });
    assertThat(samples().get(samples().size() - 1).revision()).isEqualTo(2);
  }

  /** How many ticks bring the next sample. */
  private long secondInTicks() {
    solo.ticks(1);
    int before = samples().size();
    int ticks = 0;
    while (samples().size() == before) {
      solo.ticks(1);
      ticks++;
    }
    return ticks;
  }

  @Test
  void keepsTenMinutes() {
    long ticks = secondInTicks();
    solo.ticks((int) (700 * ticks));

    List<Reply.Sample> samples = samples();
    assertThat(samples).hasSize(600);
    assertThat(samples.get(599).atMillis() - samples.get(0).atMillis())
        .isBetween(599_000L, 610_000L);
  }
}
