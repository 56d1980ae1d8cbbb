package io.balsa.member;

import static io.balsa.kit.Await.await;
import static io.balsa.kit.Await.until;
import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.client.BalsaClient;
import io.balsa.client.BalsaClientOptions;
import io.balsa.client.BalsaLock;
import io.balsa.client.Lease;
import io.balsa.client.MemberInfo;
import io.balsa.client.Membership;
import io.balsa.client.PutOptions;
import io.balsa.client.WatchOptions;
import io.balsa.client.WatchStream;
import io.balsa.client.link.local.LocalLink;
import io.balsa.client.spi.InternalClient;
import io.balsa.config.BadSettingException;
import io.balsa.config.Flag;
import io.balsa.config.MemberConfig;
import io.balsa.config.Settings;
import io.balsa.data.ApiMemoryUsage;
import io.balsa.discovery.Sighting;
import io.balsa.kit.Await;
import io.balsa.kit.Http;
import io.balsa.kit.Ports;
import io.balsa.kit.TempVertx;
import io.etcd.jetcd.ByteSequence;
import io.etcd.jetcd.Client;
import io.etcd.jetcd.options.PutOption;
import io.etcd.jetcd.options.WatchOption;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Discovered members in this JVM with a limit of three voters. */
@Tag("slow")
class VoterLimitTest {
  private static final Duration LIMIT = Duration.ofMinutes(2);
  private static final String ON_EVENT_BUS = "n4";

  @TempDir Path directory;
  @TempVertx private Vertx vertx;

  private final Map<String, Instance> running = new TreeMap<>();
  private final List<Sighting> inSight = new CopyOnWriteArrayList<>();
  private String founders = "n1,n2,n3";

  private final class Instance {
    final String name;
    final String url = Ports.freeUrl();
    final Sighting sighting;
    final Future<Member> started;
    private BalsaClient client;

    Instance(String name, String data) {
      this.name = name;
      this.sighting = new Sighting(name, List.of(Ports.freeUrl()), List.of(url));
      running.put(name, this);
      inSight.add(sighting);
      this.started = Member.start(vertx, config(data), () -> List.copyOf(inSight));
    }

    private MemberConfig config(String data) {
      try {
        return MemberConfig.of(
            Settings.embedded(
                Map.ofEntries(
                    Map.entry(Flag.NAME, name),
                    Map.entry(Flag.DATA_DIR, directory.resolve(data).toString()),
                    Map.entry(Flag.LISTEN_CLIENT_URLS, url),
                    Map.entry(Flag.LISTEN_PEER_URLS, sighting.peerUrls().get(0)),
                    Map.entry(Flag.DISCOVERY, "hazelcast"),
                    Map.entry(Flag.FOUNDERS, founders),
                    Map.entry(Flag.HAZELCAST_MEMBERS, "127.0.0.1:" + Ports.free()), // Not started.
                    Map.entry(Flag.MAX_VOTERS, "3"),
                    Map.entry(Flag.EVENT_BUS, name.equals(ON_EVENT_BUS) ? "local" : "off"))));
      } catch (BadSettingException e) {
        throw new AssertionError(e);
      }
    }

    /** The client of an embedded member. */
    BalsaClient client() {
      if (client == null) {
        LocalLink link =
            await(
                LocalLink.open(
                    vertx, started.result().addresses(), new ApiMemoryUsage(), 20_000, 1 << 20));
        InternalClient opened = InternalClient.over(vertx, link);
        // Or its close would wait out a timeout for each call to the member that has ended.
        started.result().ended().onComplete(how -> opened.abort(name + " has ended"));
        client = opened;
      }
      return client;
    }

    List<String> voters() {
      return await(client().admin().members()).members().stream()
          .filter(member -> !member.learner())
          .map(MemberInfo::name)
          .sorted()
          .toList();
    }

    void stop() {
      running.remove(name);
      inSight.remove(sighting);
      if (client != null) {
        await(client.close());
      }
      if (started.succeeded()) {
        await(started.result().stop());
      }
    }
  }

  /** Learners first: each leader that stops would hand leadership over. */
  @AfterEach
  void stop() {
    List<Instance> all = new ArrayList<>(running.values());
    for (int i = all.size() - 1; i >= 0; i--) {
      all.get(i).stop();
    }
  }

  /** Starts n{@code first} to n{@code last} at the same time. */
  private void start(int first, int last) {
    IntStream.rangeClosed(first, last).forEach(i -> new Instance("n" + i, "n" + i));
    awaitReady();
  }

  private void awaitReady() {
    for (Instance instance : running.values()) {
      await(instance.started, LIMIT);
      until(
          instance.name + " is ready",
          LIMIT,
          () -> Http.send("GET", instance.url + "/readyz", "").statusCode() == 200);
    }
  }

  /** Waits until three members vote, and returns them once all members list the same. */
  private List<String> awaitThreeVoters(Instance asked) {
    until("three vote", LIMIT, () -> asked.voters().size() >= 3);
    List<String> voters = null;
    for (Instance instance : running.values()) {
      // The write follows a promotion that this member has proposed.
      await(instance.client().put("by/" + instance.name, "value"));
      voters = instance.voters();
      assertThat(voters).as("voters at " + instance.name).hasSize(3);
    }
    return voters;
  }

  private Instance leader() {
    Instance any = running.values().iterator().next();
    return running.get(
        Await.value(
                "a leader",
                LIMIT,
                () -> {
                  Membership members = await(any.client().admin().members());
                  return members.find(String.valueOf(members.leaderId()));
                })
            .name());
  }

  /** Removes the leader, so that all learners see the vacancy under a new one. */
  private void replacesTheLeader(Instance asked) {
    List<String> others = new ArrayList<>(asked.voters());
    Instance removed = leader();
    others.remove(removed.name);

    await(asked.client().admin().removeMember(removed.name, false));
    await(removed.started.result().ended());
    removed.stop();

    assertThat(awaitThreeVoters(asked)).containsAll(others).doesNotContain(removed.name);
  }

  @Test
  void ofNineThreeVoteAllServeAndARemovedVoterIsReplaced() {
    start(1, 9);
    Instance learner = running.get(ON_EVENT_BUS);
    assertThat(awaitThreeVoters(learner)).containsExactly("n1", "n2", "n3");

    serves(learner.client(), "embedded");
    BalsaClient http =
        BalsaClient.create(vertx, new BalsaClientOptions().setEndpoints(List.of(learner.url)));
    serves(http, "http");
    await(http.close());
    BalsaClient bus = BalsaClient.onEventBus(vertx, 20_000);
    serves(bus, "bus");
    await(bus.close());
    servesEtcdClients(learner);

    replacesTheLeader(learner);
  }

  private void serves(BalsaClient client, String key) {
    BalsaClient voter = running.get("n1").client();
    CompletableFuture<Long> watched = new CompletableFuture<>();
    WatchStream watch = await(client.watch(WatchOptions.ofKey(key)));
    watch.handler(event -> watched.complete(event.revision()));

    long revision = await(voter.put(key, "by a voter")).revision();
    assertThat(await(client.get(key)).text()).isEqualTo("by a voter");
    assertThat(done(watched)).isEqualTo(revision);

    Lease lease = await(client.lease(60));
    await(client.put(key, "leased", new PutOptions().setLeaseId(lease.id())));
    assertThat(await(voter.get(key)).text()).isEqualTo("leased");
    await(lease.revoke());
    assertThat(await(voter.get(key))).isNull();

    BalsaLock held = await(voter.lock(key));
    Future<BalsaLock> next = client.lock(key);
    await(held.unlock());
    assertThat(await(next).fencingToken()).isGreaterThan(held.fencingToken());
    await(next.result().unlock());
    await(watch.close());
  }

  private void servesEtcdClients(Instance learner) {
    ByteSequence key = ByteSequence.from("etcd", StandardCharsets.UTF_8);
    try (Client etcd = Client.builder().endpoints(learner.url).build()) {
      long revision = await(running.get("n1").client().put("etcd", "by a voter")).revision();
      assertThat(done(etcd.getKVClient().get(key)).getKvs().get(0).getModRevision())
          .isEqualTo(revision);

      CompletableFuture<Long> watched = new CompletableFuture<>();
      etcd.getWatchClient()
          .watch(
              key,
              WatchOption.builder().withRevision(revision + 1).build(),
              changes -> watched.complete(changes.getEvents().get(0).getKeyValue().getLease()));
      long lease = done(etcd.getLeaseClient().grant(60)).getID();
      done(etcd.getKVClient().put(key, key, PutOption.builder().withLeaseId(lease).build()));
      assertThat(done(watched)).isEqualTo(lease);
      assertThat(done(etcd.getLeaseClient().keepAliveOnce(lease)).getTTL()).isEqualTo(60);
      done(etcd.getLockClient().unlock(done(etcd.getLockClient().lock(key, lease)).getKey()));
    }
  }

  private static <T> T done(CompletableFuture<T> future) {
    return await(Future.fromCompletionStage(future));
  }

  @Test
  void membersComeAndGoWhileMostLearnersAreDown() {
    founders = "n1";
    start(1, 1);
    start(2, 9);
    Instance n1 = running.get("n1");
    List<String> voters = awaitThreeVoters(n1);
    List<String> learners = running.keySet().stream().filter(n -> !voters.contains(n)).toList();

    // Neither the quorum nor a new member needs them.
    learners.forEach(name -> running.get(name).stop());
    start(10, 10);
    assertThat(awaitThreeVoters(n1)).isEqualTo(voters);
    running.get("n10").stop();

    // The vacancy waits for a learner that runs.
    Instance removed = running.get(voters.get(2));
    await(n1.client().admin().removeMember(removed.name, false));
    await(removed.started.result().ended());
    removed.stop();
    new Instance(learners.get(0), learners.get(0));
    awaitReady();
    assertThat(awaitThreeVoters(n1)).contains(learners.get(0));

    // The removed member comes back empty, and a learner with its data.
    new Instance(removed.name, "emptied");
    new Instance(learners.get(1), learners.get(1));
    awaitReady();
    assertThat(awaitThreeVoters(n1)).doesNotContain(removed.name, learners.get(1));

    // An operator may exceed the limit. The next removal then leaves no vacancy.
    await(n1.client().admin().promoteMember(removed.name));
    assertThat(n1.voters()).hasSize(4);
    await(n1.client().admin().removeMember(learners.get(0), false));
    running.get(learners.get(0)).stop();
    assertThat(awaitThreeVoters(n1)).contains(removed.name).doesNotContain(learners.get(1));
  }

  @Test
  void thirtyJoinAtTheSameTime() {
    start(1, 30);
    Instance learner = running.get("n30");
    assertThat(awaitThreeVoters(learner)).containsExactly("n1", "n2", "n3");

    replacesTheLeader(learner);
  }
}
