package io.balsa.port;

import io.micrometer.prometheusmetrics.PrometheusConfig;
import io.micrometer.prometheusmetrics.PrometheusMeterRegistry;
import java.util.List;
import java.util.concurrent.atomic.LongAdder;

/**
 * Collects the Prometheus metrics for requests and gRPC traffic on a member's client port. All
 * event loops of the port share one instance. This class is thread-safe.
 */
public final class PortMetrics {
  private final LongAdder grpcReceivedBytes = new LongAdder();
  private final LongAdder grpcSentBytes = new LongAdder();
  private PrometheusMeterRegistry registry; // Null until an API is loaded.

  /** Returns the registry for request metrics. The first call blocks while it loads Micrometer. */
  public synchronized PrometheusMeterRegistry registry() {
    if (registry == null) {
      registry = new PrometheusMeterRegistry(PrometheusConfig.DEFAULT);
    }
    return registry;
  }

  /**
   * Counts the bytes of gRPC messages. The counters are exported even before the gRPC API loads.
   */
  public void countGrpc(long receivedBytes, long sentBytes) {
    grpcReceivedBytes.add(receivedBytes);
    grpcSentBytes.add(sentBytes);
  }

  /** All metrics, in the text format of Prometheus. */
  public String scrape() {
    MetricsText text = new MetricsText();
    text.counter(
        "etcd_network_client_grpc_received_bytes_total",
        "Message bytes received from gRPC clients",
        List.of(MetricsText.Sample.of(grpcReceivedBytes.doubleValue())));
    text.counter(
        "etcd_network_client_grpc_sent_bytes_total",
        "Message bytes sent to gRPC clients",
        List.of(MetricsText.Sample.of(grpcSentBytes.doubleValue())));
    return text + registry().scrape();
  }
}
