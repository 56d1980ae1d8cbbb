package io.balsa.deploy;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.config.MemberConfig;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Whether there is room for what a member may have to keep in memory. */
final class Heap {
  private static final Pattern PERCENTAGE = Pattern.compile("MaxRAMPercentage=(\\d+)");

  private Heap() {}

  /**
   * The heap that the image takes of its memory must hold the index of a full store and of its
   * history. Where values are tiny, that is up to half of what counts against quota and history.
   */
  static void check(long memoryBytes, MemberConfig.Limits limits) {
    Matcher percentage = PERCENTAGE.matcher(DeployFiles.text("docker/Dockerfile"));
    assertThat(percentage.find()).isTrue();
    checkHeap(memoryBytes * Long.parseLong(percentage.group(1)) / 100, limits);
  }

  /** No value may take regions of its own: those of half a region or more do. */
  static void checkRegions(List<String> options, MemberConfig.Limits limits) {
    assertThat(options).contains("-XX:G1HeapRegionSize=16m");
    assertThat(limits.requestBytesMax()).isLessThan(16 << 20 >> 1);
  }

  /** The same for a heap of known size. */
  static void checkHeap(long heapBytes, MemberConfig.Limits limits) {
    assertThat(heapBytes)
        .as("heap for %s", limits)
        .isGreaterThanOrEqualTo((256 << 20) + (limits.quotaBytes() + limits.historyBytes()) / 2);
  }
}
