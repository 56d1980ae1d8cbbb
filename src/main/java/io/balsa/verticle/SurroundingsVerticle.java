package io.balsa.verticle;

import io.balsa.bus.Addresses;
import io.balsa.engine.ReplicaInput;
import io.balsa.engine.request.Reply;
import io.balsa.net.ForeignText;
import io.balsa.verticle.peer.PeerStats;
import io.vertx.core.Future;
import io.vertx.core.VerticleBase;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.json.JsonObject;
import java.time.Instant;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;

/**
 * Tells the replica once a second what is around it, for the status of the member. Once a minute it
 * also compares the clocks of the members.
 */
public final class SurroundingsVerticle extends VerticleBase {
  private static final long LOOK_MILLIS = 1_000;
  private static final long FIRST_CLOCKS_MILLIS = 10_000; // When a new cluster has settled.
  private static final long CLOCKS_MILLIS = 60_000;

  private final Addresses addresses;
  private final String dataDir;
  private final String peerUrl;
  private final Supplier<List<Reply.Certificate>> certificates;
  private final Supplier<List<PeerStats>> peers;
  private final Supplier<List<Reply.Foreign>> foreign;
  private final Supplier<Optional<String>> discoveryTrouble;
  private final Supplier<List<Reply.Warning>> warnings;
  private final Supplier<Optional<Reply.BackupState>> backups;
  private final long startedMillis =
      ProcessHandle.current().info().startInstant().orElseGet(Instant::now).toEpochMilli();
  private final long firstClocksMillis;
  private final Map<Long, Long> clocksAheadMillis = new HashMap<>();
  private List<Reply.Link> links = List.of(); // As of the last look.

  public SurroundingsVerticle(
      Addresses addresses,
      String dataDir,
      String peerUrl,
      Supplier<List<Reply.Certificate>> certificates,
      Supplier<List<PeerStats>> peers,
      Supplier<List<Reply.Foreign>> foreign,
      Supplier<Optional<String>> discoveryTrouble,
      Supplier<List<Reply.Warning>> warnings,
      Supplier<Optional<Reply.BackupState>> backups) {
    this(
        addresses,
        dataDir,
        peerUrl,
        certificates,
        peers,
        foreign,
        discoveryTrouble,
        warnings,
        backups,
        FIRST_CLOCKS_MILLIS);
  }

  /** The same with another time until the clocks are compared first. */
  SurroundingsVerticle(
      Addresses addresses,
      String dataDir,
      String peerUrl,
      Supplier<List<Reply.Certificate>> certificates,
      Supplier<List<PeerStats>> peers,
      Supplier<List<Reply.Foreign>> foreign,
      Supplier<Optional<String>> discoveryTrouble,
      Supplier<List<Reply.Warning>> warnings,
      Supplier<Optional<Reply.BackupState>> backups,
      long firstClocksMillis) {
    this.addresses = addresses;
    this.dataDir = dataDir;
    this.peerUrl = peerUrl;
    this.certificates = certificates;
    this.peers = peers;
    this.foreign = foreign;
    this.discoveryTrouble = discoveryTrouble;
    this.warnings = warnings;
    this.backups = backups;
    this.firstClocksMillis = firstClocksMillis;
  }

  @Override
  public Future<?> start() {
    look();
    vertx.setPeriodic(LOOK_MILLIS, timer -> look());
    vertx.setPeriodic(firstClocksMillis, CLOCKS_MILLIS, timer -> compareClocks());
    return Future.succeededFuture();
  }

  private void look() {
    long nowMillis = System.currentTimeMillis();
    links =
        peers.get().stream()
            .map(
                peer ->
                    new Reply.Link(
                        peer.member(),
                        peer.url(),
                        peer.connected(),
                        peer.trouble(),
                        clocksAheadMillis.getOrDefault(peer.member(), 0L),
                        peer.connected() ? 0 : downSinceMillis(peer.member(), nowMillis)))
            .toList();
    Addresses.send(
        vertx,
        addresses.replica(),
        new ReplicaInput.Looked(
            new Reply.Surroundings(
                nowMillis,
                startedMillis,
                Runtime.getRuntime().maxMemory(),
                dataDir,
                peerUrl,
                certificates.get(),
                links,
                foreignMembers(),
                discoveryTrouble.get().orElse(""),
                warnings.get(),
                backups.get())));
  }

  /** Sorted, so that all members word their warning alike. */
  private List<Reply.Foreign> foreignMembers() {
    return foreign.get().stream()
        .map(member -> new Reply.Foreign(member.clusterId(), ForeignText.of(member.name())))
        .sorted(
            Comparator.comparing(Reply.Foreign::name).thenComparingLong(Reply.Foreign::clusterId))
        .toList();
  }

  private long downSinceMillis(long member, long nowMillis) {
    return links.stream()
        .filter(link -> link.member() == member && !link.connected())
        .mapToLong(Reply.Link::downSinceMillis)
        .findFirst()
        .orElse(nowMillis);
  }

  private void compareClocks() {
    for (PeerStats peer : peers.get()) {
      long member = peer.member();
      vertx
          .eventBus()
          .<Buffer>request(addresses.peerStatus(), Long.toHexString(member), Addresses.LOCAL)
          .map(answer -> new JsonObject(answer.body()).getLong("clockMillis", 0L))
          .onComplete(
              asked -> {
                if (asked.succeeded() && asked.result() > 0) {
                  clocksAheadMillis.put(member, asked.result() - System.currentTimeMillis());
                } else { // It is down, or of a release that does not tell its clock.
                  clocksAheadMillis.remove(member);
                }
              });
    }
  }
}
