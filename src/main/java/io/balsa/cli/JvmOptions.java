package io.balsa.cli;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * The options of the JVM that suit a server on one machine. They come in three groups: archive,
 * compilers and collector. A group is left out if the operator has set any option of its kind.
 *
 * @param archive the {@link ClassArchive}, if there is one that fits
 * @param heapBytes the most that the heap may have
 */
record JvmOptions(Optional<Path> archive, int processors, long heapBytes) {
  private static final int FEW_PROCESSORS = 3;
  // A smaller heap has no room for the young generation below.
  private static final long HEAP_BYTES_MIN = 200 << 20;

  // Faster in the first seconds, and half as fast under a long load.
  private static final String FIRST_COMPILER = "-XX:TieredStopAtLevel=1";
  // On few processors the second compiler competes with the requests. With less inlining it is done
  // sooner. Half of these limits make the first ten seconds faster yet, but cost a tenth for good.
  private static final List<String> LESS_INLINING =
      List.of("-XX:FreqInlineSize=100", "-XX:InlineSmallCode=1000", "-XX:MaxInlineLevel=9");
  // Only a start generates classes, and compiling the generator would be a tenth of its CPU time.
  private static final List<String> GENERATOR_INTERPRETED =
      List.of(
          "-XX:CompileCommand=quiet",
          "-XX:CompileCommand=exclude,jdk.internal.org.objectweb.asm.*::*");
  // What survives one collection is mostly state, and need not be copied again and again.
  // Thousands of open requests need a larger survivor space, or they end in the old generation.
  private static final List<String> SHORT_PAUSES =
      List.of("-XX:MaxNewSize=96m", "-XX:SurvivorRatio=3", "-XX:MaxTenuringThreshold=1");

  // Parts of the names of options, by kind.
  private static final List<String> TOOLS =
      List.of("-XX:ArchiveClassesAtExit", "-XX:AOT", "-Xshare", "agent", "-Xrun");
  private static final List<String> ARCHIVE = List.of("-XX:SharedArchiveFile");
  private static final List<String> COMPILERS =
      List.of("Tier", "Compil", "Inline", "-Xint", "-Xcomp");
  private static final List<String> COLLECTOR = List.of("GC", "New", "Tenur", "Survivor", "-Xmn");

  /**
   * The options to add. None if they were added before, or if a tool is attached to this JVM.
   *
   * @param chosen the options of the operator
   * @param isBrief whether the process seldom runs for long
   */
  List<String> missing(List<String> chosen, boolean isBrief) {
    List<String> options = new ArrayList<>();
    if (hasAny(chosen, TOOLS)) {
      return options;
    }
    if (archive.isPresent() && !hasAny(chosen, ARCHIVE)) {
      options.addAll(List.of("-XX:SharedArchiveFile=" + archive.get(), "-Xlog:cds*=off"));
    }
    if ((isBrief || isSmall()) && !hasAny(chosen, COMPILERS)) {
      options.addAll(isBrief ? List.of(FIRST_COMPILER) : LESS_INLINING);
      options.addAll(GENERATOR_INTERPRETED);
    }
    if (isSmall() && heapBytes >= HEAP_BYTES_MIN && !hasAny(chosen, COLLECTOR)) {
      options.addAll(SHORT_PAUSES);
    }
    return options;
  }

  /** Whether the machine has few processors. */
  boolean isSmall() {
    return processors <= FEW_PROCESSORS;
  }

  private static boolean hasAny(List<String> chosen, List<String> parts) {
    for (String option : chosen) { // Without streams: their first use is a part of each start.
      for (String part : parts) {
        if (option.contains(part)) {
          return true;
        }
      }
    }
    return false;
  }
}
