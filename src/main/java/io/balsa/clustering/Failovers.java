package io.balsa.clustering;

import io.balsa.client.BalsaException;
import io.balsa.client.core.Scheduler;
import io.balsa.clustering.HaStore.Stored;
import io.vertx.core.Future;
import io.vertx.core.shareddata.Lock;
import io.vertx.core.spi.cluster.NodeListener;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Controls when Vert.x's high availability (HA) redeploys the verticles of a dead node, so that two
 * nodes do not both redeploy them.
 *
 * <p>Each node has an HA entry that lists its verticles. The entry of a dead node is called an
 * orphan. When Vert.x learns of a change in the node list, it redeploys the verticles of the
 * orphans that it sees.
 *
 * <p>This class therefore intercepts the join and leave events of {@link Nodes}, and normally hides
 * orphans from Vert.x. To fail over, it takes a cluster-wide lock and shows the orphans while it
 * holds that lock. Every node in the dead node's HA group keeps trying to fail over until the
 * orphan is gone.
 *
 * <p>Methods run on the thread that delivers those events, unless they say otherwise.
 */
final class Failovers implements NodeListener {
  private static final Logger LOG = LoggerFactory.getLogger(Failovers.class);

  // A fake node ID. Reporting that it has left makes Vert.x recheck its quorum and look for
  // orphans.
  private static final String NO_NODE = "";
  private static final long LOCK_MILLIS = 10_000;
  private static final long PAUSE_MILLIS_MIN = 1_000;
  private static final long PAUSE_MILLIS_MAX = 8_000;

  /** A snapshot of the node list and the HA entries. */
  private record View(List<String> ids, List<Stored> listed, List<Stored> orphans) {}

  private final PrivateLoop loop;
  private final Nodes nodes;
  private final Locks locks;
  private final HaStore store;
  private final HaVerticles verticles;
  private final HaMap map;
  private final NodeListener vertx;
  private Scheduler.Pending retry = Scheduler.Pending.NONE; // Used only on the private loop.

  Failovers(
      PrivateLoop loop,
      Nodes nodes,
      Locks locks,
      HaStore store,
      HaVerticles verticles,
      HaMap map,
      NodeListener vertx) {
    this.loop = loop;
    this.nodes = nodes;
    this.locks = locks;
    this.store = store;
    this.verticles = verticles;
    this.map = map;
    this.vertx = vertx;
  }

  @Override
  public void nodeAdded(String id) {
    update(id, PAUSE_MILLIS_MIN);
  }

  @Override
  public void nodeLeft(String id) {
    update(NO_NODE, PAUSE_MILLIS_MIN);
  }

  /** Schedules a check of the quorum and of orphans. May be called on any thread. */
  void refresh() {
    nodes.inTurn(() -> update(NO_NODE, PAUSE_MILLIS_MIN));
  }

  private void update(String added, long pauseMillis) {
    try {
      View view = await(this::view);
      notifyVertx(view.ids(), view.listed(), view.ids().contains(added) ? added : NO_NODE);
      if (view.orphans().isEmpty() || failOver()) {
        return;
      }
    } catch (BalsaException e) {
      LOG.debug("cannot update the HA quorum, retrying reason=\"{}\"", e.getMessage());
    }
    long next = Math.min(2 * pauseMillis, PAUSE_MILLIS_MAX);
    loop.run(
        () -> {
          retry.cancel();
          retry =
              loop.scheduler().after(pauseMillis, () -> nodes.inTurn(() -> update(NO_NODE, next)));
        });
  }

  private void notifyVertx(List<String> ids, List<Stored> entries, String added) {
    Runnable event =
        added.equals(NO_NODE) ? () -> vertx.nodeLeft(NO_NODE) : () -> vertx.nodeAdded(added);
    nodes.showing(ids, () -> map.withSnapshot(entries, event));
  }

  /**
   * Lets Vert.x deploy the orphans that it assigns to this node. Returns true if no orphans were
   * left to fail over.
   */
  private boolean failOver() {
    Lock lock =
        await(() -> locks.acquire("of the HA failover", store.keys().haLock(), LOCK_MILLIS));
    try {
      View view = await(this::view);
      if (view.orphans().isEmpty()) {
        return true;
      }
      loop.run(
          () ->
              verticles.beginFailover(
                  view.orphans().stream()
                      .flatMap(each -> each.entry().verticles().stream())
                      .toList()));
      notifyVertx(
          view.ids(),
          Stream.concat(view.listed().stream(), view.orphans().stream()).toList(),
          NO_NODE);
      return false;
    } finally {
      loop.run(verticles::endFailover);
      lock.release();
    }
  }

  private <T> T await(Supplier<Future<T>> work) {
    return BlockingMap.await(loop.call(work));
  }

  /** Reads the current nodes and entries. Must be called on the private loop. */
  private Future<View> view() {
    if (verticles.isCutOff()) {
      return Future.succeededFuture(new View(List.of(), List.of(), List.of()));
    }
    return verticles.whileRunning(() -> store.all().compose(this::declareDead).map(this::view));
  }

  /** Turns the entries of departed nodes into orphans, and completes with the updated entries. */
  private Future<Map<String, Stored>> declareDead(Map<String, Stored> all) {
    List<Future<Void>> declared =
        all.values().stream()
            .filter(each -> !each.isOrphan() && !each.name().equals(store.self()))
            .filter(each -> !nodes.ids().contains(each.name()))
            .map(store::declareDead)
            .toList();
    return declared.isEmpty()
        ? Future.succeededFuture(all)
        : Future.all(declared).compose(done -> store.all());
  }

  private View view(Map<String, Stored> all) {
    List<String> ids = nodes.ids();
    return new View(
        ids,
        all.values().stream().filter(each -> ids.contains(each.name())).toList(),
        all.values().stream()
            .filter(each -> each.isOrphan() && each.entry().group().equals(verticles.group()))
            .toList());
  }
}
