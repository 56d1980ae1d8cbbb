package io.balsa.growth;

import com.fasterxml.jackson.core.util.InternCache;
import java.lang.management.ManagementFactory;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import javax.management.JMException;
import javax.management.ObjectName;

/**
 * The JVM's live objects after a full garbage collection, and its threads. Timers are objects too.
 * Counting by class finds a leak of one small object, which the noise of a total would hide.
 *
 * @param histogram the JVM's class histogram, unparsed so that it adds only one string to the heap
 */
record Census(String histogram, int threads) {
  private static final Pattern LINE = Pattern.compile("(?m)^ *\\d+: +(\\d+) +\\d+ +(\\S+)");

  static Census take() {
    // Jackson remembers up to 280 field names, and a plan of partitions has new ones in each round.
    InternCache.instance.clear();
    try {
      Object histogram =
          ManagementFactory.getPlatformMBeanServer()
              .invoke(
                  new ObjectName("com.sun.management:type=DiagnosticCommand"),
                  "gcClassHistogram",
                  new Object[] {new String[0]},
                  new String[] {String[].class.getName()});
      return new Census((String) histogram, ManagementFactory.getThreadMXBean().getThreadCount());
    } catch (JMException e) {
      throw new IllegalStateException("this JVM has no class histogram", e);
    }
  }

  /** Returns the classes that have gained at least so many instances, and likewise the threads. */
  Map<String, Long> growthSince(Census earlier, int instancesMin) {
    Map<String, Long> growth = counts();
    earlier.counts().forEach((name, count) -> growth.merge(name, -count, Long::sum));
    growth.values().removeIf(gain -> gain < instancesMin);
    return growth;
  }

  private Map<String, Long> counts() {
    Map<String, Long> counts = new TreeMap<>(Map.of("running threads", (long) threads));
    Matcher line = LINE.matcher(histogram);
    while (line.find()) {
      counts.merge(line.group(2), Long.parseLong(line.group(1)), Long::sum);
    }
    return counts;
  }
}
