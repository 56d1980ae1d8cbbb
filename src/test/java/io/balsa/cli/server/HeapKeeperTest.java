package io.balsa.cli.server;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class HeapKeeperTest {
  private long allocatedBytes;
  private long heapBytes;
  private int shrinks;
  private boolean isIdle;
  private final HeapKeeper keeper =
      new HeapKeeper(() -> allocatedBytes, () -> heapBytes, new FakeFlags());

  private final class FakeFlags implements HeapKeeper.Flags {
    @Override
    public void setIdle() {
      isIdle = true;
      shrinks++;
    }

    @Override
    public void restore() {
      isIdle = false;
    }
  }

  private void seconds(int seconds, long mibPerSecond) {
    for (int i = 0; i < seconds; i++) {
      allocatedBytes += mibPerSecond << 20;
      keeper.look();
    }
  }

  @Test
  void heapIsShrunkAfterABusyTimeForAsLongAsThatWorks() {
    heapBytes = 100 << 20;
    seconds(4, 100);
    seconds(4, 1);
    assertThat(isIdle).isFalse();
    seconds(1 + 9, 1);
    assertThat(isIdle).isTrue();
    heapBytes -= 1 << 20;
    seconds(10, 1);
    assertThat(isIdle).isTrue();
    seconds(1, 1);
    assertThat(isIdle).isFalse();

    seconds(1_000, 1);
    assertThat(shrinks).as("once for each busy time").isEqualTo(1);
    seconds(4, 100);
    seconds(5, 0);
    assertThat(shrinks).isEqualTo(2);
  }

  @Test
  void aLightLoadEndsTheShrinkingWhichIsRepeatedAfterIt() {
    seconds(4, 100);
    seconds(5, 0);
    seconds(1, 5);
    assertThat(isIdle).isFalse();

    seconds(100, 5);
    assertThat(shrinks).isEqualTo(1);
    seconds(5, 0);
    assertThat(shrinks).isEqualTo(2);
  }

  @Test
  void aHeapThatHasGrownSlowlyIsShrunkToo() {
    seconds(4, 100);
    seconds(5 + 10, 0);
    heapBytes += 63 << 20;
    seconds(5, 0);
    assertThat(shrinks).isEqualTo(1);

    heapBytes += 1 << 20;
    seconds(1, 0);
    assertThat(shrinks).isEqualTo(2);
  }

  @Test
  void aShortLoadIsNoBusyTime() {
    seconds(1, 100);
    seconds(100, 0);
    assertThat(shrinks).isZero();
  }
}
