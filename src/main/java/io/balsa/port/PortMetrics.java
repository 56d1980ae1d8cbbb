package io.balsa.port;

import io.balsa.port.MetricsText.Sample;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.BiFunction;
import java.util.stream.LongStream;

/**
 * Collects the Prometheus metrics for requests and gRPC traffic on a member's client port. All
 * event loops of the port share one instance. This class is thread-safe.
 *
 * <p>A series is exported from the first call that asks for it. Such a call is slow, so keep its
 * result. Labels are given as names and values in turn.
 */
public final class PortMetrics {
  private static final long[] HTTP_BOUNDS_NANOS =
      LongStream.of(1, 2, 4, 10, 20, 50, 100, 200, 500, 1_000, 2_000, 5_000, 10_000, 20_000)
          .map(halfMillis -> halfMillis * 500_000)
          .toArray();
  private static final long[] GRPC_BOUNDS_NANOS =
      LongStream.of(5, 10, 25, 50, 100, 250, 500, 1_000, 2_500, 5_000, 10_000)
          .map(TimeUnit.MILLISECONDS::toNanos)
          .toArray();

  private final LongAdder grpcReceivedBytes = new LongAdder();
  private final LongAdder grpcSentBytes = new LongAdder();
  private final Map<List<String>, LatencyHistogram> httpLatencies = byLabels();
  private final Map<List<String>, LongAdder> grpcClients = byLabels();
  private final Map<List<String>, LongAdder> grpcStarted = byLabels();
  private final Map<List<String>, LongAdder> grpcHandled = byLabels();
  private final Map<List<String>, LatencyHistogram> grpcLatencies = byLabels();

  private static <T> Map<List<String>, T> byLabels() {
    return new ConcurrentSkipListMap<>(Comparator.comparing(labels -> String.join("\n", labels)));
  }

  /** Returns a series of the HTTP requests' latencies. */
  public LatencyHistogram httpLatency(List<String> labels) {
    return httpLatencies.computeIfAbsent(
        labels, absent -> new LatencyHistogram(HTTP_BOUNDS_NANOS, System.nanoTime()));
  }

  /** Returns a series of the gRPC calls' latencies. */
  public LatencyHistogram grpcLatency(List<String> labels) {
    return grpcLatencies.computeIfAbsent(
        labels, absent -> new LatencyHistogram(GRPC_BOUNDS_NANOS, System.nanoTime()));
  }

  /** Returns a counter of the gRPC calls by the client's API version. */
  public LongAdder grpcClient(List<String> labels) {
    return grpcClients.computeIfAbsent(labels, absent -> new LongAdder());
  }

  /** Returns a counter of the gRPC calls that have started. */
  public LongAdder grpcStarted(List<String> labels) {
    return grpcStarted.computeIfAbsent(labels, absent -> new LongAdder());
  }

  /** Returns a counter of the gRPC calls that have completed. */
  public LongAdder grpcHandled(List<String> labels) {
    return grpcHandled.computeIfAbsent(labels, absent -> new LongAdder());
  }

  /**
   * Counts the bytes of gRPC messages. The counters are exported even before the gRPC API loads.
   */
  public void countGrpc(long receivedBytes, long sentBytes) {
    grpcReceivedBytes.add(receivedBytes);
    grpcSentBytes.add(sentBytes);
  }

  /** Adds all metrics to a page. */
  public void addTo(MetricsText text) {
    text.counter(
        "etcd_network_client_grpc_received_bytes_total",
        "Message bytes received from gRPC clients",
        List.of(Sample.of(grpcReceivedBytes.doubleValue())));
    text.counter(
        "etcd_network_client_grpc_sent_bytes_total",
        "Message bytes sent to gRPC clients",
        List.of(Sample.of(grpcSentBytes.doubleValue())));
    addLatencies(
        text,
        "balsa_http_requests_seconds",
        "HTTP request count and latency; for a watch, time to first byte",
        httpLatencies);
    text.counter(
        "etcd_server_client_requests_total",
        "gRPC calls by client API version",
        samples(grpcClients));
    text.counter("grpc_server_handled_total", "gRPC calls completed", samples(grpcHandled));
    addLatencies(
        text,
        "grpc_server_handling_seconds",
        "gRPC latency, from the first request byte to the end of the response",
        grpcLatencies);
    text.counter("grpc_server_started_total", "gRPC calls started", samples(grpcStarted));
  }

  private static void addLatencies(
      MetricsText text, String name, String help, Map<List<String>, LatencyHistogram> series) {
    long nowNanos = System.nanoTime();
    text.histogram(name, help, map(series, (labels, each) -> each.distribution(labels)));
    text.gauge(
        name + "_max",
        help,
        map(series, (labels, each) -> new Sample(each.recentMaxSeconds(nowNanos), labels)));
  }

  private static List<Sample> samples(Map<List<String>, LongAdder> series) {
    return map(series, (labels, count) -> new Sample(count.doubleValue(), labels));
  }

  private static <T, R> List<R> map(
      Map<List<String>, T> series, BiFunction<List<String>, T, R> convert) {
    return series.entrySet().stream()
        .map(each -> convert.apply(each.getKey(), each.getValue()))
        .toList();
  }
}
