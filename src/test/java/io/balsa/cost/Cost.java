package io.balsa.cost;

import static io.balsa.cost.Metric.ALLOCATED_BYTES;
import static io.balsa.cost.Metric.CLIENT_BYTES;
import static io.balsa.cost.Metric.CPU_NANOS;
import static io.balsa.cost.Metric.LOG_ENTRIES;
import static io.balsa.cost.Metric.PEER_BYTES;
import static io.balsa.cost.Metric.REQUESTS;
import static io.balsa.cost.Metric.WRITTEN_BYTES;
import static java.lang.management.ManagementFactory.getPlatformMXBean;

import com.sun.management.OperatingSystemMXBean;
import com.sun.management.ThreadMXBean;
import io.balsa.cost.Scenario.Work;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.stream.DoubleStream;

/** What a scenario's work has cost at the size n. */
record Cost(int n, Map<Metric, Long> amounts) {
  /** Runs the work. The members' metrics are read outside the span of the process's counters. */
  static Cost of(Deployment cluster, int n, Work work) throws Exception {
    Map<Metric, Long> before = clusterCounters(cluster);
    before.putAll(processCounters());
    work.run();
    Map<Metric, Long> amounts = processCounters();
    amounts.putAll(clusterCounters(cluster));
    amounts.replaceAll((metric, after) -> after - before.get(metric));
    return new Cost(n, amounts);
  }

  long total(Metric metric) {
    return amounts.get(metric);
  }

  /** Returns the cost for each of the n things that the scenario works on. */
  double each(Metric metric) {
    return (double) total(metric) / n;
  }

  private static Map<Metric, Long> clusterCounters(Deployment cluster) {
    List<String> lines = cluster.metrics();
    double reads = samples(lines, "balsa_reads_total").sum();
    // Every member applies every write.
    double writes = samples(lines, "balsa_proposals_applied_total").max().orElseThrow();
    Map<Metric, Long> counters = new EnumMap<>(Metric.class);
    counters.put(REQUESTS, (long) (reads + writes));
    counters.put(LOG_ENTRIES, (long) samples(lines, "balsa_applied_index").max().orElseThrow());
    counters.put(PEER_BYTES, (long) samples(lines, "balsa_peer_sent_bytes_total").sum());
    counters.put(CLIENT_BYTES, cluster.clientBytes());
    return counters;
  }

  private static Map<Metric, Long> processCounters() throws Exception {
    List<String> io = Files.readAllLines(Path.of("/proc/self/io"));
    Map<Metric, Long> counters = new EnumMap<>(Metric.class);
    counters.put(WRITTEN_BYTES, (long) samples(io, "wchar:").sum());
    counters.put(CPU_NANOS, getPlatformMXBean(OperatingSystemMXBean.class).getProcessCpuTime());
    // This total includes threads that have ended.
    counters.put(
        ALLOCATED_BYTES, getPlatformMXBean(ThreadMXBean.class).getTotalThreadAllocatedBytes());
    return counters;
  }

  /** Returns the numbers at the ends of the lines that begin with this name. */
  private static DoubleStream samples(List<String> lines, String name) {
    return lines.stream()
        .filter(line -> line.startsWith(name + " ") || line.startsWith(name + "{"))
        .mapToDouble(line -> Double.parseDouble(line.substring(line.lastIndexOf(' '))));
  }
}
