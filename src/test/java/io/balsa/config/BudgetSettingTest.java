package io.balsa.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.balsa.engine.MemoryBudget;
import java.util.Map;
import org.junit.jupiter.api.Test;

class BudgetSettingTest {
  private static final long MIB = 1 << 20;
  private static final long REQUEST_BYTES = 1_572_864;

  private static long budget(Settings settings, long heapBytes) throws BadSettingException {
    return BudgetSetting.budget(settings, heapBytes, REQUEST_BYTES).bytes();
  }

  private static Settings server(String budget) throws BadSettingException {
    return Settings.of(Map.of(), Map.of("BALSA_MEMORY_BUDGET_BYTES", budget));
  }

  @Test
  void serverTakesItsHeapUnlessItIsGivenLess() throws BadSettingException {
    assertThat(budget(server(""), 512 * MIB)).isEqualTo(512 * MIB);
    assertThat(budget(server("0"), 512 * MIB)).isEqualTo(512 * MIB);
    assertThat(budget(server("200MiB"), 512 * MIB)).isEqualTo(200 * MIB);
  }

  @Test
  void embeddedMemberTakesAQuarterOrWhatTheLargestRequestNeeds() throws BadSettingException {
    assertThat(budget(Settings.embedded(Map.of()), 512 * MIB)).isEqualTo(128 * MIB);
    assertThat(budget(Settings.embedded(Map.of()), 64 * MIB)).isEqualTo(24 * MIB);
  }

  @Test
  void refusesBudgetBeyondTheHeap() {
    assertThatThrownBy(() -> budget(server("1GiB"), 512 * MIB))
        .hasMessage(
            "BALSA_MEMORY_BUDGET_BYTES \"1GiB\": must not exceed the heap of 536870912 bytes: lower it, or raise -Xmx");
  }

  @Test
  void refusesBudgetOrHeapThatIsTooSmallForTheLargestRequest() {
    assertThatThrownBy(() -> budget(server("20MiB"), 512 * MIB))
        .hasMessageStartingWith(
            "BALSA_MEMORY_BUDGET_BYTES \"20MiB\": must be at least 25165824 bytes, 16 times --max-request-bytes");
    assertThatThrownBy(() -> budget(server(""), 20 * MIB))
        .hasMessage(
            "--max-request-bytes \"1572864\": needs a heap of 16 times this size, 25165824 bytes, but the heap has 20971520: lower it, or raise -Xmx");
  }

  @Test
  void sharesLeaveRoomAndTheIndexHasATenthAtLeast() {
    for (long bytes = 16 * MIB; bytes < 1L << 40; bytes += bytes / 3) {
      for (long request : new long[] {1024, Math.min(32 * MIB, bytes / 16)}) {
        MemoryBudget budget = new MemoryBudget(bytes, request);
        long others =
            budget.cacheBytes()
                + budget.transitBytes()
                + budget.logBytes()
                + budget.requestBytes()
                + budget.answerBytes()
                + budget.watchBytes();

        assertThat(budget.indexBytes()).isGreaterThan(bytes / 10);
        assertThat(budget.indexBytes() + others).isLessThan(bytes / 10 * 9);
      }
    }
  }
}
