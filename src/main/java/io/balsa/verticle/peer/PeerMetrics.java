package io.balsa.verticle.peer;

import io.prometheus.metrics.model.registry.MultiCollector;
import io.prometheus.metrics.model.snapshots.CounterSnapshot;
import io.prometheus.metrics.model.snapshots.CounterSnapshot.CounterDataPointSnapshot;
import io.prometheus.metrics.model.snapshots.GaugeSnapshot;
import io.prometheus.metrics.model.snapshots.GaugeSnapshot.GaugeDataPointSnapshot;
import io.prometheus.metrics.model.snapshots.Labels;
import io.prometheus.metrics.model.snapshots.MetricSnapshots;
import java.util.List;
import java.util.function.Supplier;
import java.util.function.ToLongFunction;

/**
 * The traffic with each other member as metrics, under our names and those of etcd.
 *
 * @param stats called at each scrape, on any thread
 */
public record PeerMetrics(Supplier<List<PeerStats>> stats) implements MultiCollector {
  @Override
  public MetricSnapshots collect() {
    List<PeerStats> peers = stats.get();
    return MetricSnapshots.of(
        counter("sent_bytes", "Bytes sent to the peer", peers, PeerStats::bytesSent),
        counter("received_bytes", "Bytes received from the peer", peers, PeerStats::bytesReceived),
        counter("sent_messages", "Raft messages sent to the peer", peers, PeerStats::messagesSent),
        counter(
            "received_messages",
            "Raft messages received from the peer",
            peers,
            PeerStats::messagesReceived),
        counter(
            "dropped_messages",
            "Raft messages to the peer that were dropped before they were sent",
            peers,
            PeerStats::messagesDropped),
        counter(
            "etcd_network_peer_sent_bytes_total",
            "Bytes sent to the peer",
            "To",
            peers,
            PeerStats::bytesSent),
        counter(
            "etcd_network_peer_received_bytes_total",
            "Bytes received from the peer",
            "From",
            peers,
            PeerStats::bytesReceived),
        counter(
            "etcd_network_peer_sent_failures_total",
            "Raft messages to the peer that were dropped before they were sent",
            "To",
            peers,
            PeerStats::messagesDropped),
        snapshots(peers));
  }

  /** A gauge, though etcd has named it like a counter. */
  private static GaugeSnapshot snapshots(List<PeerStats> peers) {
    GaugeSnapshot.Builder metric =
        GaugeSnapshot.builder()
            .name("etcd_network_snapshot_send_inflights_total")
            .help("Snapshots that are being sent to the peer");
    for (PeerStats peer : peers) {
      metric.dataPoint(
          GaugeDataPointSnapshot.builder()
              .labels(Labels.of("To", Long.toHexString(peer.member())))
              .value(peer.isSentSnapshot() ? 1 : 0)
              .build());
    }
    return metric.build();
  }

  private static CounterSnapshot counter(
      String name, String help, List<PeerStats> peers, ToLongFunction<PeerStats> value) {
    return counter("balsa_peer_" + name + "_total", help, "member", peers, value);
  }

  private static CounterSnapshot counter(
      String name,
      String help,
      String label,
      List<PeerStats> peers,
      ToLongFunction<PeerStats> value) {
    CounterSnapshot.Builder metric = CounterSnapshot.builder().name(name).help(help);
    for (PeerStats peer : peers) {
      metric.dataPoint(
          CounterDataPointSnapshot.builder()
              .labels(Labels.of(label, Long.toHexString(peer.member())))
              .value(value.applyAsLong(peer))
              .build());
    }
    return metric.build();
  }
}
