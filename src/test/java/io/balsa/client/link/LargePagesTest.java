package io.balsa.client.link;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.kit.Await;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

/** Tests how pages grow and shrink, and which reader gets the large pages. */
class LargePagesTest {
  private static final long KIB = 1 << 10;
  private static final long MIB = 1 << 20;

  private static void arrives(PageSize size, long bytes, long millis) {
    Transfer page = new Transfer();
    page.received(1, 0);
    page.received(bytes - 1, TimeUnit.MILLISECONDS.toNanos(millis));
    size.measured(size.bytes(), page);
  }

  private static PageSize grown(long heapBytes) {
    PageSize size = new PageSize(7_000, heapBytes);
    for (int i = 0; i < 10; i++) {
      arrives(size, size.bytes(), 10);
    }
    return size;
  }

  @Test
  void pagesGrowFourfoldWhileTheyArriveQuickly() {
    PageSize size = new PageSize(7_000, 4_096 * MIB);
    List<Long> sizes = new ArrayList<>();
    for (int i = 0; i < 6; i++) {
      sizes.add(size.bytes());
      arrives(size, size.bytes(), 10);
    }

    assertThat(sizes).containsExactly(128 * KIB, 512 * KIB, 2 * MIB, 8 * MIB, 16 * MIB, 16 * MIB);
  }

  @Test
  void aSmallHeapLimitsThePages() {
    assertThat(grown(128 * MIB).bytes()).isEqualTo(4 * MIB);
    assertThat(grown(16 * MIB).bytes()).isEqualTo(MIB);
  }

  @Test
  void aShortLastPageLeavesTheSizeAlone() {
    PageSize size = grown(512 * MIB);

    arrives(size, 100, 0);

    assertThat(size.bytes()).isEqualTo(16 * MIB);
  }

  @Test
  void anOrdinaryPageThatIsBarelyInTimeEndsLargePages() {
    PageSize size = grown(512 * MIB);

    arrives(size, MIB, 500);

    assertThat(size.bytes()).isBetween(2 * MIB - KIB, 2 * MIB);
  }

  @Test
  void oneReaderAtATimeGetsLargePages() {
    LargePages pages = new LargePages(grown(512 * MIB));
    Object first = new Object();
    Object second = new Object();

    assertThat(pages.claim(first)).isEqualTo(16 * MIB);
    assertThat(pages.claim(second)).isEqualTo(MIB);
    pages.release(second);
    assertThat(pages.claim(second)).isEqualTo(MIB);
    assertThat(pages.claim(first)).as("its next page").isEqualTo(16 * MIB);

    pages.release(first);

    assertThat(pages.claim(second)).isEqualTo(16 * MIB);
  }

  @Test
  void aReaderThatWasDroppedLosesItsClaim() {
    LargePages pages = new LargePages(grown(512 * MIB));
    pages.claim(new Object());

    Await.until(
        "another reader gets large pages",
        () -> {
          System.gc();
          return pages.claim(this) == 16 * MIB;
        });
  }
}
