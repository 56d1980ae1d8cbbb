package io.balsa.port;

import io.micrometer.prometheusmetrics.PrometheusConfig;
import io.micrometer.prometheusmetrics.PrometheusMeterRegistry;
import java.util.List;
import java.util.concurrent.atomic.LongAdder;

/** The metrics that the client port's event loops count together. Any thread. */
public final class PortMetrics {
  private final LongAdder grpcReceivedBytes = new LongAdder();
  private final LongAdder grpcSentBytes = new LongAdder();
  private PrometheusMeterRegistry registry; // Null until an API is loaded.

  /** The registry for requests. The first call loads Micrometer, so it blocks. */
  public synchronized PrometheusMeterRegistry registry() {
    if (registry == null) {
      registry = new PrometheusMeterRegistry(PrometheusConfig.DEFAULT);
    }
    return registry;
  }

  /** Counts the bytes of gRPC messages. These are shown before the gRPC API is loaded, too. */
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
