/**
 * A cluster manager for Vert.x that keeps nodes, event bus consumers, maps, locks and counters in
 * Balsa. Pass a {@link io.balsa.clustering.BalsaClusterManager} to Vert.x's builder; Vert.x calls
 * it from then on.
 *
 * <p>It is an adapter on Balsa's client, which runs on a private Vert.x instance. Each node has one
 * lease, which carries its entry, its consumers and its locks. One mirror of the entries and
 * consumers gives all nodes the same changes in the same order. Messages are routed from that copy,
 * and travel over Vert.x's own connections.
 *
 * <p>Maintainers start with {@code ClusterKeys}, then {@code Node}. For HA, read {@code HaStore},
 * {@code HaVerticles} and {@code Failovers}.
 */
package io.balsa.clustering;
