package io.balsa.member;

import io.balsa.config.InitialCluster;
import io.balsa.config.MemberConfig;
import io.balsa.data.Text;
import io.balsa.engine.MemberInfo;
import io.balsa.storage.Identity;
import io.balsa.storage.file.StorageException;
import io.balsa.verticle.peer.ClusterDescription;
import io.balsa.verticle.peer.PeerDirectory;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Predicate;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Joining where {@code --initial-cluster} lists the members. A founder computes its id. It first
 * asks the others whether it has run before: with an emptied data directory and its old id it could
 * vote twice in a term. Any other member asks for the id under which it was added.
 */
final class StaticJoining implements Joining {
  private static final Logger LOG = LoggerFactory.getLogger(StaticJoining.class);
  private static final long ASK_MILLIS = 1_000;
  private static final int JOIN_ATTEMPTS = 30;

  private final MemberConfig config;
  private final PeerQueries queries;
  private final List<List<String>> others; // The peer URLs of each.

  StaticJoining(Vertx vertx, MemberConfig config, MemberTls tls) {
    this.config = config;
    this.queries = new PeerQueries(vertx, tls);
    this.others =
        config.initialCluster().members().stream()
            .filter(member -> !member.name().equals(config.name()))
            .map(MemberInfo::peerUrls)
            .toList();
  }

  @Override
  public Future<Identity> identity() {
    return config.isNew() ? found() : cluster().compose(this::join);
  }

  private Future<Identity> found() {
    InitialCluster cluster = config.initialCluster();
    long id = cluster.member(config.name()).orElseThrow().id();
    return describe()
        .compose(
            descriptions -> {
              for (ClusterDescription found : descriptions) {
                // A recovered cluster has another id, and has removed the members of the old one.
                if (found.clusterId() == cluster.clusterId() || found.removed().contains(id)) {
                  Optional<MemberInfo> self = member(found, member -> member.id() == id);
                  if (self.isEmpty() || !self.get().clientUrls().isEmpty()) {
                    return Future.failedFuture(emptied(id, self.isEmpty()));
                  }
                }
              }
              return Future.succeededFuture(new Identity(cluster.clusterId(), id, config.name()));
            });
  }

  @Override
  public Future<ClusterDescription> cluster() {
    if (others.isEmpty()) {
      return Future.failedFuture(
          new StorageException("a member that joins needs the peer URL of another member"));
    }
    AtomicInteger attempts = new AtomicInteger();
    return queries.repeat(
        ASK_MILLIS,
        () ->
            describe()
                .compose(
                    descriptions -> {
                      if (descriptions.isEmpty() && attempts.incrementAndGet() == JOIN_ATTEMPTS) {
                        return Future.failedFuture(
                            new StorageException("no member of the cluster responds at " + urls()));
                      }
                      if (descriptions.isEmpty()) {
                        LOG.info("waiting for a member of the cluster to respond urls={}", urls());
                      }
                      return Future.succeededFuture(descriptions.stream().findFirst());
                    }));
  }

  private List<String> urls() {
    return others.stream().flatMap(List::stream).toList();
  }

  private Future<List<ClusterDescription>> describe() {
    return queries.askAll(others, ASK_MILLIS, PeerDirectory::describe);
  }

  private Future<Identity> join(ClusterDescription cluster) {
    Optional<MemberInfo> self =
        member(
            cluster,
            member ->
                member.name().equals(config.name())
                    || member.peerUrls().stream().anyMatch(config.advertisePeerUrls()::contains));
    if (self.isEmpty()) {
      return Future.failedFuture(
          new StorageException(
              Text.format(
                  "cluster %x has no member named %s nor one at %s: add it first (POST /v1/members)",
                  cluster.clusterId(), config.name(), config.advertisePeerUrls())));
    }
    if (!self.get().clientUrls().isEmpty()) {
      return Future.failedFuture(emptied(self.get().id(), false));
    }
    return Future.succeededFuture(
        new Identity(cluster.clusterId(), self.get().id(), config.name()));
  }

  private StorageException emptied(long id, boolean removed) {
    return new StorageException(
        Text.format(
                "data directory %s is empty, but member %s (%x) %s, and start it with",
                config.dataDir(),
                config.name(),
                id,
                removed
                    ? "was removed from the cluster: add it again"
                    : "has been running before: restore its data directory, or remove it, add it again")
            + " --initial-cluster-state existing");
  }

  private static Optional<MemberInfo> member(
      ClusterDescription cluster, Predicate<MemberInfo> wanted) {
    return cluster.members().stream().filter(wanted).findFirst();
  }
}
