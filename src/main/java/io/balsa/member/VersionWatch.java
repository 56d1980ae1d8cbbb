package io.balsa.member;

import io.balsa.bus.Addresses;
import io.balsa.bus.MemberDeployable;
import io.balsa.bus.ReplicaClient;
import io.balsa.engine.ClusterVersion;
import io.balsa.engine.request.Reply;
import io.balsa.engine.request.Request;
import io.vertx.core.Future;
import io.vertx.core.VerticleBase;

/**
 * Tells {@link MemberTls} when it no longer has to be compatible with release 0.5.0.
 *
 * <p>Members secure their connections with a shared secret, which release 0.5.0 parsed differently.
 * So a member accepts both interpretations while a peer might run that release. The cluster version
 * shows when that time is over, because it rises only after all members are upgraded. This verticle
 * polls the version once a second and passes it on, until it has risen.
 */
final class VersionWatch extends VerticleBase implements MemberDeployable {
  private static final long POLL_MILLIS = 1_000;
  private static final long TIMEOUT_MILLIS = 10_000;

  private final Addresses addresses;
  private final MemberTls tls;
  private ReplicaClient replica;
  private long timer;
  private Future<Reply> pendingStatus = Future.succeededFuture();
  // This write must finish before the data directory is released.
  private Future<?> kept = Future.succeededFuture();

  VersionWatch(Addresses addresses, MemberTls tls) {
    this.addresses = addresses;
    this.tls = tls;
  }

  @Override
  public Future<?> start() {
    replica = ReplicaClient.trusted(vertx, addresses);
    timer = vertx.setPeriodic(0, POLL_MILLIS, id -> poll());
    return Future.succeededFuture();
  }

  private void poll() {
    if (pendingStatus.isComplete()) {
      pendingStatus = replica.call(new Request.Status(), TIMEOUT_MILLIS);
      pendingStatus.onSuccess(this::onStatus);
    }
  }

  private void onStatus(Reply reply) {
    if (reply instanceof Reply.Status answer) {
      int version = answer.status().agreement().clusterVersion();
      tls.clusterVersion(version);
      if (version >= ClusterVersion.LINEAGE) {
        vertx.cancelTimer(timer);
        kept = tls.keepEndOfFormerSecrets();
      }
    }
  }

  @Override
  public Future<?> stop() {
    return replica.close().eventually(() -> kept);
  }
}
