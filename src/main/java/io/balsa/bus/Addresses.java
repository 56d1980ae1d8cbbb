package io.balsa.bus;

import io.vertx.core.Vertx;
import io.vertx.core.eventbus.DeliveryOptions;
import io.vertx.core.tracing.TracingPolicy;

/**
 * The local addresses of one member's verticles. The member's id is in each, so that several
 * members can live in one Vert.x. A managed member may change its id, and has a number instead.
 *
 * @param replicaProxy takes the calls of clients in place of {@link #replica}; null for none
 */
public record Addresses(String prefix, ReplicaProxy replicaProxy) {
  /** Local only, with the codec that passes values as they are. */
  public static final DeliveryOptions LOCAL =
      new DeliveryOptions()
          .setLocalOnly(true)
          .setCodecName(PassThroughCodec.NAME)
          .setTracingPolicy(TracingPolicy.IGNORE); // Batches belong to many requests.

  /** Addresses whose clients send to the replica itself. */
  public Addresses(String prefix) {
    this(prefix, null);
  }

  /** The addresses of the member with this id. */
  public static Addresses of(long member) {
    return new Addresses("balsa." + Long.toHexString(member));
  }

  /** New addresses for a managed member, which no other member in this Vert.x has. */
  public static Addresses ofManaged(Vertx vertx) {
    // Shared data, because several copies of this class may use one Vert.x.
    long number =
        vertx
            .sharedData()
            .<String, Long>getLocalMap("balsa.numbers")
            .merge("managed", 1L, Long::sum);
    return new Addresses("balsa.m" + number);
  }

  /** Takes {@code RaftInput}. */
  public String raft() {
    return prefix + ".raft";
  }

  /** Takes {@code DiskInput}. */
  public String disk() {
    return prefix + ".disk";
  }

  /** Takes {@code ValueInput}. */
  public String values() {
    return prefix + ".values";
  }

  /** Takes {@code PeerInput}. */
  public String peer() {
    return prefix + ".peer";
  }

  /** Takes the id or name of another member, and answers with its status as JSON. */
  public String peerStatus() {
    return prefix + ".peer.status";
  }

  /** Takes {@code ReplicaInput}. */
  public String replica() {
    return prefix + ".replica";
  }

  /** Takes {@code Leadership}. */
  public String leadership() {
    return prefix + ".leadership";
  }

  /** Takes {@code Answers} for the {@code number}-th client of the replica. */
  public String answers(long number) {
    return prefix + ".answers." + number;
  }

  /** Sends {@code value} to {@code address} in this JVM. */
  public static void send(Vertx vertx, String address, Object value) {
    vertx.eventBus().send(address, value, LOCAL);
  }
}
