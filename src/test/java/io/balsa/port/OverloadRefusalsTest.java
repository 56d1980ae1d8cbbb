package io.balsa.port;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class OverloadRefusalsTest {
  private record Wait(long millis, Runnable step) {}

  private final List<Wait> waits = new ArrayList<>();
  private final List<String> written = new ArrayList<>();
  private long nanos;
  private final OverloadRefusals refusals =
      new OverloadRefusals(
          2 * ApiOptions.CALL_BYTES,
          PortMemory.unbounded().refusals,
          () -> nanos,
          (millis, step) -> waits.add(new Wait(millis, step)));

  @BeforeEach
  void useUpThisSecond() {
    for (int i = 0; i < OverloadRefusals.AT_ONCE_MAX; i++) {
      refuse("early", Long.MAX_VALUE);
    }
    assertThat(written).hasSize(OverloadRefusals.AT_ONCE_MAX);
    written.clear();
  }

  private void refuse(String name, long millisMax) {
    refusals.write(millisMax, () -> written.add(name));
  }

  @Test
  void furtherOnesWaitASecondOrAsLongAsTheyMay() {
    refuse("no time", 0);
    refuse("patient", Long.MAX_VALUE);
    refuse("hurried", 30);

    assertThat(written).containsExactly("no time");
    assertThat(waits).extracting(Wait::millis).containsExactly(1_000L, 30L);
    waits.forEach(wait -> wait.step().run());
    assertThat(written).containsExactly("no time", "patient", "hurried");
  }

  @Test
  void theNextSecondBeginsAnew() {
    nanos = 999_999_999;
    refuse("last", 30);
    nanos++;
    refuse("first", 30);

    assertThat(written).containsExactly("first");
  }

  @Test
  void noMoreWaitThanThereIsMemoryFor() {
    List.of("a", "b", "c").forEach(name -> refuse(name, 30));
    waits.get(0).step().run();
    List.of("d", "e").forEach(name -> refuse(name, 30));

    assertThat(written).containsExactly("c", "a", "e");
  }
}
