package io.balsa.clustering;

import static io.balsa.kit.Await.await;
import static io.balsa.kit.Await.never;
import static io.balsa.kit.Await.until;
import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.client.spi.InternalClient;
import io.balsa.clustering.TestNodes.TestNode;
import io.balsa.kit.FaultyProxy;
import io.balsa.kit.TempMember;
import io.balsa.kit.TempVertx;
import io.balsa.kit.TestMember;
import io.vertx.core.DeploymentOptions;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.VerticleBase;
import io.vertx.core.Vertx;
import io.vertx.core.VertxOptions;
import io.vertx.core.json.JsonObject;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/**
 * Tests that a Vert.x high-availability verticle never runs twice at the same time, and is
 * restarted after every fault.
 */
@Tag("slow")
class HighAvailabilityTest {
  private static final long TTL_SECONDS = 5;
  private static final Duration BEYOND_HA_TIMERS = Duration.ofMillis(2_500);
  private static final Map<String, Job> JOBS = new ConcurrentHashMap<>();

  @TempMember(small = true)
  private static TestMember member;

  @TempVertx private static Vertx vertx;
  @RegisterExtension final TestNodes nodes = new TestNodes();

  /**
   * Tracks where the instances of one verticle run. An instance counts as soon as it begins to
   * start.
   */
  private static final class Job {
    final List<Vertx> hosts = new CopyOnWriteArrayList<>();
    final AtomicInteger starts = new AtomicInteger();
    volatile boolean ranTwice;
    volatile Future<Void> gate = Future.succeededFuture();

    boolean runsOn(TestNode node) {
      return hosts.equals(List.of(node.vertx()));
    }
  }

  /** The verticle under test. It is public because Vert.x instantiates it. */
  public static final class JobVerticle extends VerticleBase {
    private Job job;

    @Override
    public Future<?> start() {
      job = JOBS.get(config().getString("job"));
      job.starts.incrementAndGet();
      job.hosts.add(vertx);
      if (job.hosts.size() > 1) {
        job.ranTwice = true;
      }
      return job.gate;
    }

    @Override
    public Future<?> stop() {
      job.hosts.remove(vertx);
      return Future.succeededFuture();
    }
  }

  @Test
  void aNodeThatIsCutOffUndeploysBeforeTheFailoverAndLeavesTheVerticleThere() {
    FaultyProxy proxy = FaultyProxy.start(vertx, member.port());
    TestNode cut = node(proxy.url(), 1);
    TestNode other = node(member.url(), 1);
    Job job = deploy(cut);

    proxy.hangUp();
    until("it has failed over", () -> job.runsOn(other));
    Job late = new Job();
    Future<String> delayed = deploy(cut, late);
    never("it deploys without a quorum", Duration.ofMillis(300), () -> late.starts.get() > 0);
    proxy.heal();

    await(delayed);
    never("it runs twice", BEYOND_HA_TIMERS, () -> job.ranTwice);
    assertThat(job.runsOn(other)).isTrue();
    assertThat(late.runsOn(cut)).isTrue();
  }

  @Test
  void afterAnOutageOfAllEachNodeDeploysItsOwnAgainAndOneCopyFailsOver() {
    FaultyProxy all = FaultyProxy.start(vertx, member.port());
    FaultyProxy own = FaultyProxy.start(vertx, Integer.parseInt(all.url().replaceAll(".*:", "")));
    TestNode first = node(own.url(), 1);
    TestNode second = node(all.url(), 1);
    Job job = deploy(first);

    all.hangUp();
    until("all leases have ended", () -> keys(nodes.keys().nodes()).isEmpty());
    assertThat(job.hosts).isEmpty();
    all.heal();
    until("it runs again", () -> !job.hosts.isEmpty());
    until("both are back", () -> first.manager().isConnected() && second.manager().isConnected());

    own.hangUp();
    until("it has failed over", () -> job.runsOn(second));
    never("it runs twice", BEYOND_HA_TIMERS, () -> job.ranTwice);
    own.heal();
  }

  @Test
  void aNodeThatJoinsDuringASlowFailoverKeepsItsVerticleAndTakesNoCopy() {
    FaultyProxy proxy = FaultyProxy.start(vertx, member.port());
    Job slow = deploy(node(proxy.url(), 1));
    TestNode survivor = node(member.url(), 1);
    Promise<Void> gate = Promise.promise();
    slow.gate = gate.future();
    proxy.hangUp();
    until("the failover has begun", () -> slow.runsOn(survivor));

    TestNode joiner = node(member.url(), 1);
    Job own = deploy(joiner);
    await(node(member.url(), 1).vertx().close()); // Each leave makes Vert.x look for orphans.
    gate.complete();

    until("the failover is over", () -> entries() == 2);
    never("one runs twice", BEYOND_HA_TIMERS, () -> own.ranTwice || slow.ranTwice);
    assertThat(own.runsOn(joiner)).isTrue();
    proxy.heal();
  }

  @Test
  void aFailoverThatLacksItsQuorumHappensWhenANodeJoins() {
    FaultyProxy proxy = FaultyProxy.start(vertx, member.port());
    TestNode dying = node(proxy.url(), 2);
    TestNode survivor = node(member.url(), 2);
    Job orphaned = deploy(dying);
    Job kept = deploy(survivor);
    proxy.hangUp();
    until("the quorum is lost", () -> orphaned.hosts.isEmpty() && kept.hosts.isEmpty());

    node(member.url(), 2);

    until("both run again", () -> !orphaned.hosts.isEmpty() && kept.runsOn(survivor));
    Map<String, String> entries = survivor.manager().getSyncMap(HaStore.MAP);
    until(
        "each is recorded once, though Vert.x lists the kept one under two IDs",
        () -> {
          String text = String.join("", entries.values());
          return survivor.vertx().deploymentIDs().stream().allMatch(text::contains)
              && text.split("dep_id", -1).length == 3;
        });
    assertThat(orphaned.ranTwice || kept.ranTwice).isFalse();
    proxy.heal();
  }

  @Test
  void aNodeWhoseLeaseIsRevokedEndsUpWithOneCopy() {
    TestNode revoked = node(member.url(), 1);
    node(member.url(), 1);
    Job job = deploy(revoked);
    String lease = await(member.client().get(nodes.keys().nodes() + revoked.id())).leaseId();

    await(InternalClient.of(member.client()).revoke(lease));

    until("it runs again", () -> job.starts.get() > 1 && job.hosts.size() == 1);
    never("there is another copy", BEYOND_HA_TIMERS, () -> job.starts.get() > 2);
  }

  @Test
  void nothingFailsOverIfNoNodeSurvives() {
    FaultyProxy proxy = FaultyProxy.start(vertx, member.port());
    TestNode killed = node(proxy.url(), 1);
    Job job = deploy(killed);
    proxy.hangUp();
    await(Future.<Void>future(killed.manager()::leave));
    await(killed.vertx().close());

    TestNode restarted = node(member.url(), 1);

    assertThat(entries()).isOne();
    until("its lease has ended", () -> restarted.manager().getNodes().size() == 1);
    never("it fails over", BEYOND_HA_TIMERS, () -> job.starts.get() > 1);
  }

  private TestNode node(String url, int quorum) {
    return await(
        nodes.start(
            BalsaClusterManager.client(
                TestNodes.clientOf(url), nodes.options().setTtlSeconds(TTL_SECONDS)),
            new VertxOptions().setHAEnabled(true).setQuorumSize(quorum)));
  }

  private static Job deploy(TestNode node) {
    Job job = new Job();
    await(deploy(node, job));
    return job;
  }

  private static Future<String> deploy(TestNode node, Job job) {
    String name = UUID.randomUUID().toString();
    JOBS.put(name, job);
    return node.vertx()
        .deployVerticle(
            JobVerticle.class.getName(),
            new DeploymentOptions().setHa(true).setConfig(JsonObject.of("job", name)));
  }

  private int entries() {
    return keys(nodes.keys().syncMap(HaStore.MAP)).size();
  }

  private static List<?> keys(String prefix) {
    return await(member.client().scan(prefix).collect(Collectors.toList()));
  }
}
