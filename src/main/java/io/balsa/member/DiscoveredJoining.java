package io.balsa.member;

import io.balsa.config.MemberConfig;
import io.balsa.data.Text;
import io.balsa.discovery.Discovery;
import io.balsa.discovery.Sighting;
import io.balsa.engine.MemberInfo;
import io.balsa.engine.membership.JoinGrants;
import io.balsa.engine.membership.JoinRequest;
import io.balsa.engine.membership.JoinTally;
import io.balsa.net.ForeignText;
import io.balsa.storage.Identity;
import io.balsa.storage.file.StorageException;
import io.balsa.verticle.peer.ClusterDescription;
import io.balsa.verticle.peer.PeerDirectory;
import io.balsa.verticle.peer.PeerPort;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import java.security.SecureRandom;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Joining where founders are known by name and their addresses are discovered. Two processes may
 * use the same name, so a process needs grants: each member grants an id to one process only.
 *
 * <p>A founder waits for the grants of all other founders, and answers their requests meanwhile.
 * Any other process asks a member to add it to the cluster. Both wait as long as it takes. After a
 * restart they ask again and get the same answers.
 */
final class DiscoveredJoining implements Joining {
  private static final Logger LOG = LoggerFactory.getLogger(DiscoveredJoining.class);
  private static final long ASK_MILLIS = 2_000;
  private static final long ENROLL_MILLIS = 6_000; // Longer than the asked member waits.
  private static final long PAUSE_MILLIS = 500;
  private static final long DISCOVERY_NANOS_MAX = TimeUnit.MINUTES.toNanos(2);
  private static final long LOG_NANOS = TimeUnit.SECONDS.toNanos(3);

  private final Vertx vertx;
  private final MemberConfig config;
  private final Discovery discovery;
  private final MemberTls tls;
  private final JoinGrants grants;
  private final PeerQueries queries;
  private final long clusterId;
  private final List<MemberInfo> founders;
  private long loggedNanos = System.nanoTime() - LOG_NANOS;

  DiscoveredJoining(
      Vertx vertx, MemberConfig config, Discovery discovery, MemberTls tls, JoinGrants grants) {
    this.vertx = vertx;
    this.config = config;
    this.discovery = discovery;
    this.tls = tls;
    this.grants = grants;
    this.queries = new PeerQueries(vertx, tls);
    this.clusterId = config.initialCluster().clusterId();
    this.founders = config.initialCluster().members();
  }

  @Override
  public Future<Identity> identity() {
    Optional<MemberInfo> founder = config.initialCluster().member(config.name());
    return awaitDiscovery("is empty")
        .compose(works -> vertx.executeBlocking(() -> grants.nonce(new SecureRandom())))
        .compose(
            nonce ->
                founder.isPresent() ? foundUnlessFounded(founder.get().id(), nonce) : join(nonce));
  }

  /** Fails if discovery is down, unless that is transient and ends in time. */
  private Future<Boolean> awaitDiscovery(String state) {
    long since = System.nanoTime();
    return queries.repeat(
        PAUSE_MILLIS,
        () -> {
          Optional<String> failure = discovery.failure();
          if (failure.isEmpty()) {
            return Future.succeededFuture(Optional.of(true));
          }
          if (!discovery.isFailureTransient() || System.nanoTime() - since > DISCOVERY_NANOS_MAX) {
            return Future.failedFuture(noDiscovery(state, failure.get()));
          }
          log("waiting for discovery reason=\"{}\"", failure.get());
          return Future.succeededFuture(Optional.empty());
        });
  }

  private StorageException noDiscovery(String state, String failure) {
    return new StorageException(
        Text.format(
            "data directory %s %s, and Hazelcast cannot find the other members: %s",
            config.dataDir(), state, failure));
  }

  // ---- Founding

  /**
   * Only founders are asked for grants. If none of them has its data, as when the only one lost its
   * volume, members that joined later still know the cluster.
   */
  private Future<Identity> foundUnlessFounded(long self, long nonce) {
    return descriptions()
        .compose(
            ours -> {
              if (ours.stream().anyMatch(each -> each.removed().contains(self))) {
                return join(nonce);
              }
              Optional<MemberInfo> earlier =
                  ours.stream()
                      .flatMap(each -> self(each).stream())
                      .filter(member -> !member.clientUrls().isEmpty())
                      .findFirst();
              return earlier.isPresent()
                  ? Future.failedFuture(ranBefore(earlier.get()))
                  : found(self, nonce);
            });
  }

  private Future<Identity> found(long self, long nonce) {
    Identity identity = new Identity(clusterId, self, config.name());
    List<Long> ids = founders.stream().map(MemberInfo::id).toList();
    JoinTally tally = JoinTally.ofFounder(ids.stream().filter(id -> id != self).toList());
    JoinGrants.Callee callee = new JoinGrants.Callee(clusterId, self, Set.copyOf(ids));
    return PeerPort.open(vertx, new MemberOptions(config, identity).peers(tls), grants, callee)
        .compose(
            open -> {
              Runnable renewal = tls.useForPeers(open::renew);
              return seekGrants(identity, nonce, tally, this::foundersInSight)
                  .eventually(
                      () -> {
                        renewal.run();
                        return open.close();
                      });
            })
        .compose(granted -> granted ? Future.succeededFuture(identity) : join(nonce));
  }

  private List<Sighting> foundersInSight() {
    return others().stream()
        .filter(sighting -> config.initialCluster().member(sighting.name()).isPresent())
        .toList();
  }

  /**
   * Asks until enough members have granted the id; false if it was removed from the cluster, which
   * therefore exists.
   */
  private Future<Boolean> seekGrants(
      Identity identity, long nonce, JoinTally tally, Supplier<List<Sighting>> inSight) {
    JoinRequest request =
        new JoinRequest(identity.clusterId(), identity.memberId(), identity.name(), nonce);
    return queries.repeat(
        PAUSE_MILLIS,
        () ->
            askAll(inSight.get(), (peers, url) -> peers.enter(url, request))
                .compose(
                    answers -> {
                      answers.forEach(tally::take);
                      if (tally.refusal().isPresent()) {
                        return Future.failedFuture(refused(tally.refusal().get()));
                      }
                      if (tally.isRemoved() || tally.isEnough()) {
                        return Future.succeededFuture(Optional.of(tally.isEnough()));
                      }
                      log(
                          "waiting to join missing={} inSight={}",
                          missing(tally),
                          names(inSight.get()));
                      return Future.succeededFuture(Optional.empty());
                    }));
  }

  private static List<String> names(List<Sighting> sightings) {
    return sightings.stream().map(Sighting::name).distinct().sorted().toList();
  }

  private List<String> missing(JoinTally tally) {
    return tally.missing().stream()
        .map(
            id ->
                founders.stream()
                    .filter(founder -> founder.id() == id)
                    .map(MemberInfo::name)
                    .findFirst()
                    .orElse(Long.toHexString(id)))
        .sorted()
        .toList();
  }

  private StorageException refused(String reason) {
    return new StorageException(
        Text.format(
            "data directory %s is empty, and %s must not join: %s",
            config.dataDir(), config.name(), ForeignText.of(reason)));
  }

  private StorageException ranBefore(MemberInfo self) {
    return refused(
        Text.format(
            "member %s (%x) has been running before: restore its data directory, or remove it and start again",
            self.name(), self.id()));
  }

  // ---- Joining

  @Override
  public Future<ClusterDescription> cluster() {
    return awaitDiscovery("does not list the members yet").compose(works -> awaitDescription());
  }

  private Future<ClusterDescription> awaitDescription() {
    return queries.repeat(
        PAUSE_MILLIS,
        () ->
            descriptions()
                .map(
                    found -> {
                      if (found.isEmpty()) {
                        log(
                            "waiting for a member of cluster={} inSight={}",
                            Long.toHexString(clusterId),
                            names(others()));
                      }
                      return found.stream().findFirst();
                    }));
  }

  /** Descriptions of the right cluster; those that include this member come first. */
  private Future<List<ClusterDescription>> descriptions() {
    return askAll(others(), PeerDirectory::describe)
        .map(
            all -> {
              List<ClusterDescription> ours = new ArrayList<>();
              for (ClusterDescription each : all) {
                if (!isOurs(each)) {
                  log(
                      "not joining another cluster={} expected={}",
                      Long.toHexString(each.clusterId()),
                      Long.toHexString(clusterId));
                } else if (self(each).isPresent()) {
                  ours.add(0, each);
                } else {
                  ours.add(each);
                }
              }
              return ours;
            });
  }

  /** Whether it is the cluster of the founders, or was recovered or restored in its place. */
  private boolean isOurs(ClusterDescription found) {
    return found.clusterId() == clusterId
        || founders.stream().anyMatch(founder -> found.removed().contains(founder.id()));
  }

  private Future<Identity> join(long nonce) {
    return queries.repeat(
        PAUSE_MILLIS,
        () ->
            cluster()
                .compose(
                    found -> {
                      Optional<MemberInfo> self = self(found);
                      return self.isPresent()
                          ? claim(found, self.get(), nonce)
                          : enroll(found.clusterId(), others()).map(Optional.empty());
                    }));
  }

  /** Empty if the member was removed meanwhile: then it may be added again. */
  private Future<Optional<Identity>> claim(ClusterDescription found, MemberInfo self, long nonce) {
    if (!self.clientUrls().isEmpty()) {
      return Future.failedFuture(ranBefore(self));
    }
    JoinTally tally =
        JoinTally.ofJoiner(
            found.members().stream()
                .map(MemberInfo::id)
                .filter(id -> id != self.id() && !found.learners().contains(id))
                .toList(),
            found.removed());
    Identity identity = new Identity(found.clusterId(), self.id(), config.name());
    return seekGrants(identity, nonce, tally, this::others)
        .map(granted -> granted ? Optional.of(identity) : Optional.empty());
  }

  /** Asks one member after another to add this one, until one does. */
  private Future<Void> enroll(long cluster, List<Sighting> left) {
    if (left.isEmpty()) {
      return Future.succeededFuture();
    }
    String url = left.get(0).peerUrls().get(0);
    return queries
        .peers(ENROLL_MILLIS)
        .enroll(url, cluster, config.name(), config.advertisePeerUrls())
        .recover(failure -> Future.succeededFuture(Optional.of(failure.getMessage())))
        .compose(
            refusal -> {
              if (refusal.isEmpty()) {
                LOG.info(
                    "added to the cluster as a learner name={} by={}",
                    config.name(),
                    ForeignText.of(url));
                return Future.succeededFuture();
              }
              log("not added to the cluster by={} reason=\"{}\"", url, refusal.get());
              return enroll(cluster, left.subList(1, left.size()));
            });
  }

  private Optional<MemberInfo> self(ClusterDescription found) {
    return found.members().stream()
        .filter(member -> member.name().equals(config.name()))
        .findFirst();
  }

  // ---- Both

  private List<Sighting> others() {
    return discovery.sightings().stream()
        .filter(sighting -> !sighting.peerUrls().equals(config.advertisePeerUrls()))
        .toList();
  }

  private <T> Future<List<T>> askAll(List<Sighting> members, PeerQueries.Query<T> query) {
    return queries.askAll(members.stream().map(Sighting::peerUrls).toList(), ASK_MILLIS, query);
  }

  /** Logs once in a while, not at every attempt. */
  private void log(String line, Object... facts) {
    if (System.nanoTime() - loggedNanos >= LOG_NANOS) {
      loggedNanos = System.nanoTime();
      LOG.info(line, Stream.of(facts).map(fact -> ForeignText.of(String.valueOf(fact))).toArray());
    }
  }
}
