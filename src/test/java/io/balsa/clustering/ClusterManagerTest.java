package io.balsa.clustering;

import static io.balsa.kit.Await.await;
import static io.balsa.kit.Await.failure;
import static io.balsa.kit.Await.until;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.balsa.BalsaOptions;
import io.balsa.bus.StopSteps;
import io.balsa.client.BalsaClient;
import io.balsa.client.BalsaClientOptions;
import io.balsa.client.BalsaException;
import io.balsa.client.BalsaLock;
import io.balsa.client.Change;
import io.balsa.client.ErrorKinds;
import io.balsa.client.LeaseInfo;
import io.balsa.client.LockOptions;
import io.balsa.client.Operation;
import io.balsa.client.PutOptions;
import io.balsa.client.RefusedException;
import io.balsa.client.Txn;
import io.balsa.client.WatchEvent;
import io.balsa.client.WatchOptions;
import io.balsa.client.spi.InternalClient;
import io.balsa.clustering.TestNodes.TestNode;
import io.balsa.config.Flag;
import io.balsa.config.RestoreConfig;
import io.balsa.config.Settings;
import io.balsa.kit.Await;
import io.balsa.kit.FaultyProxy;
import io.balsa.kit.Http;
import io.balsa.kit.LogLines;
import io.balsa.kit.Ports;
import io.balsa.kit.TempMember;
import io.balsa.kit.TempVertx;
import io.balsa.kit.TestMember;
import io.balsa.kit.TestUsers;
import io.balsa.restore.Restoration;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.Vertx;
import io.vertx.core.VertxOptions;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.eventbus.DeliveryOptions;
import io.vertx.core.eventbus.MessageConsumer;
import io.vertx.core.shareddata.Counter;
import io.vertx.core.shareddata.Lock;
import io.vertx.core.spi.VertxServiceProvider;
import io.vertx.core.spi.cluster.NodeInfo;
import io.vertx.core.spi.cluster.NodeListener;
import io.vertx.core.streams.ReadStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.ServiceLoader;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

@Tag("slow")
class ClusterManagerTest {
  @TempMember(small = true)
  private static TestMember member;

  // For a test of the revision, which the expiring keys of other tests would raise.
  @TempMember(small = true)
  private static TestMember quiet;

  @TempVertx private static Vertx vertx;
  @RegisterExtension final TestNodes nodes = new TestNodes();
  private FaultyProxy wayOfDoomed;

  @Test
  void isNeverPickedFromTheClassPath() {
    assertThat(
            ServiceLoader.load(VertxServiceProvider.class).stream()
                .map(each -> each.type().getName()))
        .isNotEmpty()
        .noneMatch(name -> name.startsWith("io.balsa"));
  }

  @Test
  void findsAConsumerAsSoonAsItIsRegisteredAndWritesNothingForMessages() {
    TestNode a = nodes.client(quiet.url());
    TestNode b = nodes.client(quiet.url());
    for (int i = 0; i < 100; i++) {
      String address = "a/" + i + " \u00e4";
      Future<String> reply = a.consume(address).completion().compose(none -> b.request(address));
      assertThat(await(reply)).isEqualTo(a.id());
    }
    long before = revision();

    await(b.request("a/7 \u00e4"));
    assertThat(failure(b.request("nobody"))).hasMessageContaining("No handlers");
    await(
        a.vertx().eventBus().localConsumer("local", message -> message.reply("here")).completion());
    assertThat(await(a.request("local"))).isEqualTo("here");
    assertThat(b.consumers("local")).isZero();

    assertThat(revision()).isEqualTo(before);
  }

  @Test
  void aSilentNodeLosesConsumersAndLocksInOneRevisionAndComesBack() {
    FaultyProxy proxy = FaultyProxy.start(vertx, member.port());
    TestNode silent = nodes.client(proxy.url(), nodes.options().setTtlSeconds(2));
    TestNode other = nodes.client(member.url());
    List<String> events = events(other);
    await(
        Future.all(
            IntStream.range(0, 200)
                .mapToObj(i -> silent.consume("work" + i).completion())
                .toList()));
    await(silent.lock("job", 0));
    await(other.request("work0"));
    Promise<WatchEvent> first = Promise.promise();
    await(member.client().watch(WatchOptions.ofPrefix("balsa/vertx/" + nodes.keys().cluster())))
        .handler(first::tryComplete);

    proxy.freeze();

    assertThat(await(first.future()).changes())
        .allMatch(Change::isDelete)
        .extracting(
            change ->
                change.key().toString().replaceFirst(".*/(consumers|marks|nodes|locks)/.*", "$1"))
        .containsExactlyInAnyOrder(
            "consumers", "consumers", "consumers", "consumers", "marks", "nodes", "locks");
    await(other.lock("job", 0));
    until("its consumers are gone", () -> other.consumers("work199") == 0);
    assertThat(failure(other.request("work0"))).hasMessageContaining("No handlers");
    assertThat(silent.manager().isConnected()).isFalse();
    assertThat(await(silent.request("work5"))).as("its own consumer").isEqualTo(silent.id());

    proxy.thaw();

    until("it is back", () -> events.size() == 2 && other.consumers("work199") == 1);
    assertThat(events).containsExactly("left " + silent.id() + " 1", "added " + silent.id() + " 2");
    until("it is connected", silent.manager()::isConnected);
    assertThat(await(other.request("work0"))).isEqualTo(silent.id());
    await(silent.lock("next", 0));
  }

  @Test
  void routesMessagesThroughAnOutageThatEndsAllLeasesAndRefusesTheRest(@TempDir Path directory) {
    BalsaOptions options = TestMember.small(directory);
    TestMember only = TestMember.start(vertx, options);
    BalsaClientOptions impatient =
        TestNodes.clientOf(only.url()).setRequestTimeoutMillis(4_500); // Beyond lease and grace.
    BalsaClusterOptions brief = nodes.options().setTtlSeconds(2);
    TestNode a = await(nodes.start(BalsaClusterManager.client(impatient, brief)));
    TestNode b = await(nodes.start(BalsaClusterManager.client(impatient, brief)));
    await(a.consume("work").completion());
    until(() -> b.consumers("work") == 1);
    List<String> events = events(b);
    FaultyProxy proxy = FaultyProxy.start(vertx, only.port());
    TestNode dying = nodes.client(proxy.url(), brief);
    until(() -> events.size() == 1);

    only.stop();
    proxy.hangUp();

    List<Future<?>> refused =
        List.of(
            b.map("m").put("k", "v"),
            b.map("m").get("k"),
            b.lock("job", 0),
            b.vertx().sharedData().getCounter("c").compose(Counter::incrementAndGet));
    a.consume("late");
    assertThat(await(b.request("work"))).isEqualTo(a.id());
    refused.forEach(call -> assertThat(failure(call)).isInstanceOf(RefusedException.class));
    assertThat(a.manager().isConnected()).isFalse();

    TestMember restarted = TestMember.start(vertx, options);

    until(
        "the dead node has left",
        () -> {
          assertThat(await(b.request("work"))).isEqualTo(a.id());
          return events.contains("left " + dying.id() + " 2");
        });
    assertThat(events).noneMatch(event -> event.contains(a.id()));
    assertThat(await(b.request("late"))).isEqualTo(a.id());
    assertThat(await(b.map("m").size())).isZero();
    await(a.lock("job", 10_000));
    proxy.heal();
    await(Future.all(a.vertx().close(), b.vertx().close(), dying.vertx().close()));
    restarted.stop(); // Or it writes while its directory is deleted.
  }

  @Test
  void aLockThatARestoreBringsBackBecomesFree(@TempDir Path directory) throws Exception {
    BalsaOptions options = TestMember.small(directory.resolve("before"));
    TestMember before = TestMember.start(vertx, options);
    TestNode node = nodes.client(before.url(), nodes.options().setTtlSeconds(6));
    Lock released = await(node.lock("job", 0));
    Path backup = directory.resolve("backup.snap");
    Buffer file = Buffer.buffer();
    await(before.client().admin().backup().collect(Collectors.toList()))
        .forEach(file::appendBuffer);
    Files.write(backup, file.getBytes());
    released.release();
    await(node.lock("other", 0));
    before.stop();

    String after = directory.resolve("after").toString();
    String peer = before.config().listenPeerUrl().toString();
    Map<Flag, String> flags =
        Map.of(
            Flag.NAME,
            before.config().name(),
            Flag.DATA_DIR,
            after,
            Flag.INITIAL_ADVERTISE_PEER_URLS,
            peer);
    Restoration.restore(backup, RestoreConfig.of(Settings.of(flags, Map.of())));
    TestMember.start(vertx, options.setDataDir(after));

    await(nodes.client(before.url()).lock("job", 30_000));
  }

  @Test
  void keepsALockForAsLongAsTheClusterKeepsItsLease() {
    FaultyProxy proxy = FaultyProxy.start(vertx, member.port());
    TestNode holder = nodes.client(proxy.url(), nodes.options().setTtlSeconds(2));
    TestNode other = nodes.client(member.url());
    Lock held = await(holder.lock("job", 0));
    String lease = await(member.client().get(nodes.keys().nodes() + holder.id())).leaseId();
    AtomicInteger renewals = new AtomicInteger();
    ReadStream<LeaseInfo> keeper =
        ((InternalClient) member.client())
            .keepAlive(lease)
            .handler(renewed -> renewals.incrementAndGet());

    proxy.hangUp();
    until("its own renewals are overdue", () -> renewals.get() > 4);
    proxy.heal();
    until("it is back", holder.manager()::isConnected);

    keeper.handler(null);
    assertThat(failure(other.lock("job", 0))).hasMessageStartingWith("Timed out");
    held.release();
    await(other.lock("job", 10_000));
  }

  @Test
  void registersAndRepliesThroughAnotherMemberWhenItsOwnIsFrozen() {
    FaultyProxy frozen = FaultyProxy.start(vertx, member.port());
    BalsaClientOptions both =
        TestNodes.clientOf(frozen.url())
            .setEndpoints(List.of(frozen.url(), member.url()))
            .setRequestTimeoutMillis(7_500);
    TestNode a = await(nodes.start(BalsaClusterManager.client(both, nodes.options())));

    frozen.freeze();

    await(a.consume("work").completion());
    assertThat(await(nodes.client(member.url()).request("work"))).isEqualTo(a.id());
  }

  @Test
  void writesItsKeysAgainWhenSomebodyDeletesThemAndIgnoresForeignOnes() {
    TestNode a = nodes.client(member.url());
    TestNode b = nodes.client(member.url());
    await(a.consume("work").completion());
    await(member.client().put(nodes.keys().consumers("stranger") + "0", "{\"x\":"));

    for (String prefix : List.of(nodes.keys().consumers(a.id()), nodes.keys().live())) {
      await(member.client().deletePrefix(Buffer.buffer(prefix)));

      until(
          "it is written again",
          () -> await(member.client().get(nodes.keys().consumers(a.id()) + "0")) != null);
      until("it is seen", () -> b.consumers("work") == 1 && b.manager().getNodes().size() == 2);
    }
    assertThat(await(b.request("work"))).isEqualTo(a.id());
  }

  @Test
  void listenersSeeTheNodesOfTheirEvent() {
    TestNode a = nodes.client(member.url());
    List<Integer> sizes = new CopyOnWriteArrayList<>();
    Promise<Void> gate = Promise.promise();
    a.manager()
        .nodeListener(
            listener(
                event -> {
                  await(gate.future());
                  sizes.add(a.manager().getNodes().size());
                }));

    TestNode b = nodes.client(member.url());
    nodes.client(member.url());
    await(b.vertx().close());
    until(() -> !a.manager().getNodes().contains(b.id()));
    gate.complete();

    until(() -> sizes.size() == 3);
    assertThat(sizes).containsExactly(2, 3, 2);
  }

  @Test
  void aNodeThatClosesLeavesWithoutWaitingForItsLease() {
    TestNode closing = nodes.client(member.url(), nodes.options().setTtlSeconds(3_600));
    TestNode other = nodes.client(member.url());
    await(closing.consume("work").completion());
    assertThat(await(other.request("work"))).isEqualTo(closing.id());

    await(closing.vertx().close());

    until("it has left", () -> other.manager().getNodes().equals(List.of(other.id())));
    assertThat(other.consumers("work")).isZero();
  }

  @Test
  void aSyncMapIsShared() {
    Map<String, String> map = nodes.client(member.url()).manager().getSyncMap("names");
    assertThat(map.put("k", "first")).isNull();
    assertThat(map.put("k", "second")).isEqualTo("first");

    assertThat(nodes.client(member.url()).manager().getSyncMap("names"))
        .containsExactly(Map.entry("k", "second"));
  }

  @Test
  void messagesAvoidAKilledNodeWhileItsLockWaitsForItsLease() {
    TestNode sender = nodes.client(member.url());
    TestNode living = nodes.client(member.url());
    await(living.consume("work").completion());
    int port = Ports.free();
    TestNode killed = doomed(port);
    await(killed.consume("work").completion());
    await(killed.consume("own").completion());
    await(killed.lock("job", 0));
    until("both reply", () -> await(sender.request("work")).equals(killed.id()));

    kill(killed);

    until(
        "it is avoided",
        () -> {
          sender.vertx().eventBus().send("work", "who");
          return sender.consumers("work") == 1;
        });
    List<Future<String>> replies = Stream.generate(() -> sender.request("work")).limit(4).toList();
    assertThat(replies).map(reply -> await(reply)).containsOnly(living.id());
    assertThat(sender.consumers("own")).as("there is no way around it").isOne();
    assertThat(sender.manager().getNodes()).contains(killed.id());
    assertThat(failure(sender.lock("job", 0))).hasMessageStartingWith("Timed out");

    await(vertx.createNetServer().connectHandler(socket -> {}).listen(port, "127.0.0.1"));
    until("its port accepts again", () -> sender.consumers("work") == 2);
  }

  @Test
  void aNodeDropsTheConsumersOfItsPredecessorAtTheSameAddressAtOnce() {
    TestNode other = nodes.client(member.url());
    int port = Ports.free();
    TestNode killed = doomed(port);
    await(killed.consume("work").completion());
    await(killed.lock("job", 0));
    kill(killed);

    TestNode successor = atPort(member.url(), port);
    await(successor.consume("work").completion());

    assertThat(other.consumers("work")).isOne();
    assertThat(failure(successor.lock("job", 0))).hasMessageStartingWith("Timed out");
  }

  @Test
  void aPredecessorAtTheSameAddressLosesItsLeaseOnceARenewalIsMissed() {
    InternalClient client = (InternalClient) member.client();
    int port = Ports.free();
    String lease = await(client.expiringLease(4)).id();
    Buffer value = Nodes.value(new NodeInfo("127.0.0.1", port, null), null);
    await(client.put(nodes.keys().nodes() + "killed", value, new PutOptions().setLeaseId(lease)));

    try (LogLines log = LogLines.of(Predecessors.class.getPackage())) {
      TestNode successor = atPort(member.url(), port);

      until("it is gone", () -> successor.manager().getNodes().equals(List.of(successor.id())));
      assertThat(log.count("INFO", "lease of a replaced node node=killed")).isOne();
    }
  }

  @Test
  void aLivingNodeAtTheSameAddressKeepsItsLocksAndConsumers() {
    int port = Ports.free();
    TestNode first = publishing(port);
    await(first.consume("work").completion());
    await(first.lock("job", 0));

    try (LogLines log = LogLines.of(Predecessors.class.getPackage())) {
      TestNode second = publishing(port);

      until("it warns", () -> log.count("WARN", "a living node") == 1);
      assertThat(failure(second.lock("job", 0))).hasMessageStartingWith("Timed out");
      assertThat(second.consumers("work")).isOne();
    }
  }

  private TestNode publishing(int port) {
    VertxOptions options = new VertxOptions();
    options.getEventBusOptions().setClusterPublicHost("127.0.0.1").setClusterPublicPort(port);
    return await(
        nodes.start(
            BalsaClusterManager.client(
                TestNodes.clientOf(member.url()), nodes.options().setTtlSeconds(2)),
            options));
  }

  @Test
  void aNodeRetiresThePredecessorThatRanItsMember(@TempDir Path directory) {
    BalsaOptions options = TestMember.small(directory);
    TestMember before = TestMember.start(vertx, options);
    String lease = await(((InternalClient) before.client()).expiringLease(3_600)).id();
    PutOptions leased = new PutOptions().setLeaseId(lease);
    Buffer value = Nodes.value(null, Long.toHexString(before.id()));
    await(before.client().put(nodes.keys().nodes() + "killed", value, leased));
    before.stop();

    TestNode successor = await(nodes.start(BalsaClusterManager.member(options, nodes.options())));

    assertThat(successor.manager().getNodes()).containsExactly(successor.id());
  }

  /** A node with a long lease, for {@link #kill}. */
  private TestNode doomed(int port) {
    wayOfDoomed = FaultyProxy.start(vertx, member.port());
    return atPort(wayOfDoomed.url(), port);
  }

  private TestNode atPort(String url, int port) {
    VertxOptions options = new VertxOptions();
    options.getEventBusOptions().setPort(port);
    BalsaClientOptions impatient = TestNodes.clientOf(url).setRequestTimeoutMillis(2_000);
    return await(
        nodes.start(
            BalsaClusterManager.client(impatient, nodes.options().setTtlSeconds(3_600)), options));
  }

  /** Closes its port, and leaves its lease. */
  private void kill(TestNode doomed) {
    wayOfDoomed.hangUp();
    await(Future.<Void>future(doomed.manager()::leave));
    await(doomed.vertx().close());
  }

  @Test
  void lendsItsClientWhileItIsInTheCluster() {
    BalsaClusterManager manager =
        BalsaClusterManager.client(TestNodes.clientOf(member.url()), nodes.options());
    assertThatThrownBy(manager::client).hasMessageContaining("has not joined");
    TestNode node = await(nodes.start(manager));

    BalsaClient lent = manager.client();
    BalsaLock lock = await(lent.lock("fenced", new LockOptions().setTtlSeconds(60)));
    assertThat(await(member.client().get(lock.key()))).isNotNull();

    try (LogLines log = LogLines.warningsOf(StopSteps.class.getName())) {
      Future<Void> closed = node.vertx().close();

      assertThat(failure(lock.ended()))
          .isInstanceOfSatisfying(
              BalsaException.class,
              notice -> assertThat(notice.kind()).isEqualTo(ErrorKinds.CLIENT_CLOSED));
      // The holder takes longer than the 3 s that the node allows for revoking its leases.
      Await.never("the close ends under the holder", Duration.ofSeconds(4), closed::isComplete);
      assertThat(await(lent.get(lock.key()))).isNotNull();
      await(lock.unlock());
      await(closed);

      assertThat(log.find("WARN")).isEmpty();
    }
    assertThat(await(member.client().get(lock.key()))).isNull();
    assertThat(await(member.client().get(nodes.keys().nodes() + node.id()))).isNull();
    assertThatThrownBy(manager::client).hasMessageContaining("has left");
    assertThat(manager.ended().isComplete()).isFalse();
  }

  @Test
  void clustersOfOtherNamesShareNothing() {
    TestNode a = nodes.client(member.url());
    TestNode stranger =
        nodes.client(member.url(), nodes.options().setClusterName(nodes.keys().cluster() + "2"));
    await(a.consume("work").completion());
    await(a.map("m").put("k", "v"));
    await(a.lock("job", 0));

    assertThat(stranger.manager().getNodes()).containsExactly(stranger.id());
    assertThat(stranger.consumers("work")).isZero();
    assertThat(await(stranger.map("m").get("k"))).isNull();
    await(stranger.lock("job", 0));
  }

  @Test
  void aUserNeedsOnePrefixForManyConsumersAndIsRefusedWithoutIt(@TempDir Path directory) {
    TestMember guarded = TestMember.start(vertx, TestMember.small(directory));
    TestUsers users = new TestUsers(guarded.url()).enable();
    BalsaClientOptions login = TestNodes.clientOf(guarded.url()).setUser("u").setPassword("upw");
    assertThat(failure(nodes.start(BalsaClusterManager.client(login))))
        .isInstanceOfSatisfying(
            RefusedException.class, denied -> assertThat(denied.status()).isEqualTo(403));

    grant(users, "READ");
    assertThat(failure(nodes.start(BalsaClusterManager.client(login))))
        .hasMessageContainingAll("cannot join cluster default", "permission denied");

    grant(users, "READWRITE");
    TestNode a = await(nodes.start(BalsaClusterManager.client(login)));
    TestNode b = await(nodes.start(BalsaClusterManager.client(login)));

    await(
        Future.all(
            IntStream.range(0, 10_000)
                .mapToObj(i -> a.consume("socket" + i).completion())
                .toList()));
    assertThat(await(b.request("socket9999"))).isEqualTo(a.id());
    await(a.lock("job", 0));
    await(a.map("m").put("k", "v", 60_000));
    await(a.vertx().close());
    until("they are gone", () -> b.consumers("socket0") + b.consumers("socket9999") == 0);
    await(b.vertx().close());
  }

  @Test
  void saysWhyItCannotJoin(@TempDir Path directory) {
    BalsaClientOptions nowhere = TestNodes.clientOf(Ports.freeUrl()).setRequestTimeoutMillis(100);
    assertThat(
            failure(
                nodes.start(
                    BalsaClusterManager.client(
                        nowhere, new BalsaClusterOptions().setJoinTimeoutMillis(2_000)))))
        .hasMessageContainingAll(
            "cannot join cluster default within 2000 ms", nowhere.getEndpoints().get(0));
    assertThat(failure(nodes.start(BalsaClusterManager.client(TestNodes.clientOf("ftp://x")))))
        .hasMessageContaining("endpoints: found 'ftp://x'");
    assertThat(
            failure(
                nodes.start(
                    BalsaClusterManager.member(TestMember.options(directory).setName("a b")))))
        .hasMessageContaining("a b");
  }

  @Test
  void nodesWithMembersOutwaitAClientAndJoinWhenTheirClustersCome(@TempDir Path directory) {
    List<List<BalsaOptions>> clusters =
        List.of(
            TestNodes.managedFounders(directory.resolve("managed")),
            TestMember.cluster(3, directory.resolve("manual"), TestMember::small));
    try (LogLines log = LogLines.of(BalsaClusterManager.class.getPackage())) {
      List<Future<TestNode>> waiting =
          clusters.stream()
              .map(all -> nodes.start(BalsaClusterManager.member(all.getFirst(), nodes.options())))
              .toList();
      until("both wait", () -> log.count("INFO", "waiting to join") >= 2);

      Future<TestNode> client =
          nodes.start(BalsaClusterManager.client(TestNodes.clientOf(Ports.freeUrl())));
      until("the client gives up", Duration.ofMinutes(3), client::isComplete);

      assertThat(client.cause()).hasMessageContaining("within 120000 ms");
      assertThat(waiting).noneMatch(Future::isComplete);
      assertThat(log.count("WARN", "cannot join yet")).as("two of each node").isGreaterThan(5);
      clusters.forEach(all -> startMembers(all.subList(1, 3)));
      waiting.forEach(node -> assertThat(await(node).manager().isActive()).isTrue());
    }
  }

  @Test
  void aQuorumThatIsLostAsTheEventBusStartsDoesNotFailTheStart(@TempDir Path directory) {
    List<BalsaOptions> members = TestMember.cluster(2, directory, TestMember::small);
    List<TestNode> started = startMembers(members);
    await(started.get(1).vertx().close());
    BalsaClusterManager alone = started.get(0).manager();
    NodeInfo info = new NodeInfo("127.0.0.1", Ports.free(), null);

    await(Future.<Void>future(done -> alone.setNodeInfo(info, done)));

    BalsaClusterManager peer = startMembers(members.subList(1, 2)).getFirst().manager();
    until(
        "its address is written",
        () ->
            info.equals(
                await(
                    Future.<NodeInfo>future(done -> peer.getNodeInfo(alone.getNodeId(), done))
                        .otherwiseEmpty())));
  }

  @Test
  void aRequestThatArrivesAfterItsConsumerHasGoneGetsNoReply() {
    FaultyProxy proxy = FaultyProxy.start(vertx, member.port());
    TestNode sender = nodes.client(proxy.url());
    TestNode owner = nodes.client(member.url());
    MessageConsumer<String> consumer = owner.consume("work");
    await(consumer.completion());
    await(owner.consume("other").completion());
    await(Future.all(sender.request("work"), sender.request("other")));
    proxy.freeze(); // The sender does not learn that the consumer has gone.
    await(consumer.unregister());

    DeliveryOptions brief = new DeliveryOptions().setSendTimeout(500);
    Future<?> late = sender.vertx().eventBus().request("work", "who", brief);

    assertThat(await(sender.request("other"))).as("on the same connection").isEqualTo(owner.id());
    assertThat(failure(late)).hasMessageContaining("Timed out");
    proxy.thaw();
    until(() -> sender.consumers("work") == 0);
    assertThat(failure(sender.request("work"))).hasMessageContaining("No handlers");
  }

  @Test
  void refusesWrongOptionsAndAnAddressThatIsTooLong() {
    BalsaClusterOptions options = new BalsaClusterOptions();
    assertThatThrownBy(() -> options.setClusterName("a/b")).hasMessageContaining("found 'a/b'");
    assertThatThrownBy(() -> options.setTtlSeconds(0)).hasMessageContaining("found 0");
    assertThatThrownBy(() -> options.setJoinTimeoutMillis(0)).hasMessageContaining("found 0");
    assertThatThrownBy(() -> options.allowClasses("com.example.*", "*"))
        .hasMessageContaining("found '*'");
    assertThat(options.getAllowedClasses()).isEmpty();

    TestNode a = nodes.client(member.url());
    assertThat(failure(a.consume("x".repeat(4_097)).completion()))
        .hasMessage("address: found 4097 characters, expected at most 4096");
    await(
        Future.all(
            IntStream.range(0, 100)
                .mapToObj(i -> a.consume(i + "\u20ac".repeat(4_094)).completion())
                .toList()));
  }

  @Test
  void nodesThatAreMembersFormAClusterAndKeepTheirDataOverARestart(@TempDir Path directory) {
    List<BalsaOptions> members = TestMember.cluster(3, directory, TestMember::small);
    List<TestNode> first = startMembers(members);
    await(first.get(0).consume("work").completion());
    until("it is seen", () -> first.get(2).consumers("work") == 1); // Elections may delay that.
    assertThat(await(first.get(2).request("work"))).isEqualTo(first.get(0).id());
    await(first.get(1).map("m").put("k", "v", 600_000));
    await(first.get(0).vertx().close());
    until("it has left", () -> first.get(2).manager().getNodes().size() == 2);
    await(Future.all(first.stream().map(node -> node.vertx().close()).toList()));

    assertThat(await(startMembers(members).get(0).map("m").get("k"))).isEqualTo("v");
  }

  @Test
  void aNodeWhoseMemberIsRemovedSaysSoAndStillCloses(@TempDir Path directory) {
    List<BalsaOptions> members = TestMember.cluster(3, directory, TestMember::small);
    TestNode removed = startMembers(members).get(2);
    String url =
        members.get(0).toJson().getJsonArray("listenClientUrls").getString(0) + "/v1/members/n3";

    until(
        "it is removed",
        () -> Set.of(200, 404).contains(Http.send("DELETE", url, "").statusCode()));

    await(removed.manager().ended());
    assertThat(removed.manager().isEnded()).isTrue();
    until("it has noticed", () -> !removed.manager().isConnected());
    until(
        "calls say why",
        () -> failure(removed.map("m").get("k")).getMessage().contains("n3 was removed"));
    await(removed.vertx().close());
  }

  @Test
  void membersFindEachOtherThroughHazelcast(@TempDir Path directory) {
    List<String> names = List.of("n1", "n2");
    List<Integer> ports = List.of(Ports.free(), Ports.free());
    List<BalsaOptions> members = new ArrayList<>();
    for (int i = 0; i < names.size(); i++) {
      members.add(
          TestMember.options(directory.resolve(names.get(i)))
              .setName(names.get(i))
              .setDiscovery("hazelcast")
              .setFounders(names)
              .setHazelcastJoin("tcp-ip")
              .setHazelcastPort(ports.get(i))
              .setHazelcastMembers(ports.stream().map(port -> "127.0.0.1:" + port).toList()));
    }

    List<TestNode> started = startMembers(members);

    await(started.get(0).consume("work").completion());
    assertThat(await(started.get(1).request("work"))).isEqualTo(started.get(0).id());
  }

  private List<TestNode> startMembers(List<BalsaOptions> members) {
    List<Future<TestNode>> starts =
        members.stream()
            .map(each -> nodes.start(BalsaClusterManager.member(each, nodes.options())))
            .toList();
    return starts.stream().map(Await::await).toList();
  }

  private static long revision() {
    return await(quiet.client().txn(new Txn().then(Operation.get("k")))).revision();
  }

  private static void grant(TestUsers users, String access) {
    users.post(
        users.token("root"),
        "auth/role/grant",
        "{'name':'r','perm':{'permType':'%s','key':'%s','range_end':'%s'}}"
            .formatted(access, base64("balsa/vertx"), base64("balsa/verty")));
  }

  private static String base64(String text) {
    return Base64.getEncoder().encodeToString(text.getBytes(StandardCharsets.UTF_8));
  }

  /** What its listener is told from now on, each with the number of nodes. */
  private static List<String> events(TestNode node) {
    List<String> events = new CopyOnWriteArrayList<>();
    node.manager()
        .nodeListener(
            listener(event -> events.add(event + " " + node.manager().getNodes().size())));
    return events;
  }

  private static NodeListener listener(Consumer<String> events) {
    return new NodeListener() {
      @Override
      public void nodeAdded(String id) {
        events.accept("added " + id);
      }

      @Override
      public void nodeLeft(String id) {
        events.accept("left " + id);
      }
    };
  }
}
