package io.balsa.config;

import io.balsa.data.Text;
import io.balsa.engine.MemoryBudget;
import java.util.Optional;

/** Reads {@link Flag#MEMORY_BUDGET_BYTES}, or derives the memory budget from the heap. */
final class BudgetSetting {
  private static final long BYTES_MIN = 16L << 20;
  private static final long BYTES_MAX = 1L << 44;

  private BudgetSetting() {}

  /**
   * The budget of a member.
   *
   * @param heapBytes the largest heap that the JVM may have
   * @param requestBytes the value of {@link Flag#MAX_REQUEST_BYTES}
   */
  static MemoryBudget budget(Settings settings, long heapBytes, long requestBytes)
      throws BadSettingException {
    Setting request = settings.get(Flag.MAX_REQUEST_BYTES);
    long leastBytes = MemoryBudget.REQUESTS_MIN * requestBytes;
    Optional<Setting> given = settings.find(Flag.MEMORY_BUDGET_BYTES).filter(set -> !set.isZero());
    if (given.isEmpty()) {
      if (heapBytes < leastBytes) {
        throw request.refused(
            Text.format(
                "needs a heap of %d times this size, %d bytes, but the heap has %d: lower it, or raise -Xmx",
                MemoryBudget.REQUESTS_MIN, leastBytes, heapBytes));
      }
      return new MemoryBudget(Math.max(leastBytes, heapBytes / settings.heapParts()), requestBytes);
    }
    long bytes = given.get().bytes(BYTES_MIN, BYTES_MAX);
    if (bytes > heapBytes) {
      throw given
          .get()
          .refused(
              Text.format(
                  "must not exceed the heap of %d bytes: lower it, or raise -Xmx", heapBytes));
    }
    if (bytes < leastBytes) {
      throw given
          .get()
          .refused(
              Text.format(
                  "must be at least %d bytes, %d times %s",
                  leastBytes, MemoryBudget.REQUESTS_MIN, request.mention()));
    }
    return new MemoryBudget(bytes, requestBytes);
  }
}
