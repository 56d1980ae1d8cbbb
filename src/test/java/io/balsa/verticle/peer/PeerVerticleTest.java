package io.balsa.verticle.peer;

import static io.balsa.kit.Await.await;
import static io.balsa.kit.Await.never;
import static io.balsa.kit.Await.until;
import static io.balsa.verticle.peer.TestPeer.append;
import static io.balsa.verticle.peer.TestPeer.heartbeat;
import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.bus.Addresses;
import io.balsa.data.Bytes;
import io.balsa.engine.MemberInfo;
import io.balsa.engine.PeerInput;
import io.balsa.engine.RaftInput;
import io.balsa.kit.FaultyProxy;
import io.balsa.kit.LogLines;
import io.balsa.kit.Ports;
import io.balsa.kit.TempVertx;
import io.balsa.kit.TimeLimits;
import io.balsa.raft.message.Entry;
import io.balsa.raft.message.EntryId;
import io.balsa.raft.message.EntryType;
import io.balsa.raft.message.Message;
import io.vertx.core.Vertx;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

class PeerVerticleTest {
  @TempVertx private Vertx vertx;

  @Test
  void deliversMessagesInOrder() {
    TestPeer one = TestPeer.start(vertx, 1);
    TestPeer two = TestPeer.start(vertx, 2);
    one.knows(two);
    one.awaitConnected(two);

    int count = 100_000;
    for (int sent = 0; sent < count; ) {
      List<Message> turn = new ArrayList<>();
      for (int i = 0; i < 100; i++, sent++) {
        turn.add(append(1, 2, sent + 1, 256));
      }
      one.send(turn);
    }

    until("all delivered", () -> two.receivedCount() == count);
    List<Message> received = two.received();
    for (int i = 0; i < count; i++) {
      Message.AppendRequest append = (Message.AppendRequest) received.get(i);
      assertThat(append.previous().index()).isEqualTo(i);
    }
    assertThat(one.stats(two).messagesSent()).isEqualTo(count);
    assertThat(one.stats(two).messagesDropped()).isZero();
    assertThat(one.stats(two).bytesSent()).isBetween(count * 256L, count * 320L);
  }

  @Test
  void readsAMembersClockFromThePingsOfItsStream() {
    TestPeer one = TestPeer.start(vertx, 1);
    TestPeer two = TestPeer.start(vertx, 2);
    two.knows(one);
    two.awaitConnected(one);
    Caller asOne = new Caller(vertx, two);
    asOne.write(Caller.hello(hello -> hello));
    until("it is heard", () -> !asOne.answers.isEmpty());

    asOne.ping(System.currentTimeMillis() + 3_600_000);

    until("its clock is known", () -> two.stats(one).clockAheadMillis() > 3_500_000);
  }

  @Test
  void aManagedMemberDialsANewcomerOnlyOnceThatHasCalled() {
    TestPeer one = TestPeer.start(vertx, TestPeer.options(1).withManaged(true));
    TestPeer newcomer = TestPeer.start(vertx, 2);
    MemberInfo unstarted = new MemberInfo(2, "n2", newcomer.info().peerUrls(), List.of());
    Addresses.send(
        vertx,
        one.addresses.peer(),
        new PeerInput.Members(List.of(one.info(), unstarted), Set.of(2L), Set.of()));
    never("it dials", Duration.ofMillis(300), () -> one.isConnected(newcomer));

    newcomer.knows(one);

    one.awaitConnected(newcomer);
  }

  @Test
  void handsOverTheMessagesOfOneTurnTogether() {
    TestPeer one = TestPeer.start(vertx, 1);
    TestPeer two = TestPeer.start(vertx, 2);
    one.knows(two);
    one.awaitConnected(two);
    List<Message> turn = List.of(heartbeat(1, 2, 1), append(1, 2, 1, 10), append(1, 2, 2, 10));

    one.send(turn);

    until("delivered", () -> two.receivedCount() == 3);
    assertThat(two.raftInputs()).containsExactly(new RaftInput.FromPeer(turn));
  }

  @Test
  void talksInBothDirectionsAmongThree() {
    TestPeer one = TestPeer.start(vertx, 1);
    TestPeer two = TestPeer.start(vertx, 2);
    TestPeer three = TestPeer.start(vertx, 3);
    one.knows(two, three);
    two.knows(one, three);
    three.knows(one, two);

    one.send(heartbeat(1, 2, 5), heartbeat(1, 3, 6));
    two.send(new Message.HeartbeatResponse(2, 1, 7, 0));
    three.send(new Message.VoteResponse(3, 2, 8, true, false));

    until(
        "all delivered",
        () ->
            one.received().equals(List.of(new Message.HeartbeatResponse(2, 1, 7, 0)))
                && two.received().contains(heartbeat(1, 2, 5))
                && two.received().contains(new Message.VoteResponse(3, 2, 8, true, false))
                && three.received().equals(List.of(heartbeat(1, 3, 6))));
  }

  @Test
  void deliversWhatIsSentWhileItConnects() {
    TestPeer one = TestPeer.start(vertx, 1);
    TestPeer two = TestPeer.start(vertx, 2);

    one.knows(two);
    one.send(heartbeat(1, 2, 1));

    until("delivered", () -> two.received().equals(List.of(heartbeat(1, 2, 1))));
  }

  @Test
  void deliversAnEntryFarLargerThanABatch() {
    TestPeer one = TestPeer.start(vertx, 1);
    TestPeer two = TestPeer.start(vertx, 2);
    one.knows(two);
    Message large = append(1, 2, 2, 3 * 1024 * 1024 / 2);

    one.send(heartbeat(1, 2, 1), large, heartbeat(1, 2, 3));

    until("delivered", () -> two.receivedCount() == 3);
    assertThat(two.received()).containsExactly(heartbeat(1, 2, 1), large, heartbeat(1, 2, 3));
  }

  @Test
  void deliversTheLargestAppendsThatRaftMakes() {
    int entryBytes = 20_000;
    int raftBytes = 480_000;
    TestPeer one = TestPeer.start(vertx, TestPeer.options(1, entryBytes + raftBytes));
    TestPeer two = TestPeer.start(vertx, TestPeer.options(2, entryBytes + raftBytes));
    one.knows(two);
    one.awaitConnected(two);
    Message single = append(1, 2, 1, raftBytes + entryBytes - 96 - Entry.OVERHEAD_BYTES);
    Entry empty = new Entry(7, 1, EntryType.NORMAL, Bytes.EMPTY);
    List<Entry> entries = new ArrayList<>();
    for (int i = 0; i < raftBytes / empty.encodedBytes(); i++) {
      entries.add(new Entry(7, (1L << 41) + 1 + i, EntryType.CONF_CHANGE_V2, Bytes.EMPTY));
    }
    Message many = new Message.AppendRequest(1, 2, 7, new EntryId(7, 1L << 41), entries, 0);

    one.send(single, many);

    until("delivered", () -> two.receivedCount() == 2);
    assertThat(two.received()).containsExactly(single, many);
    assertThat(one.stats(two).messagesDropped()).isZero();
  }

  @Test
  void dropsAMessageThatNoReceiverWouldTakeAndGoesOn() {
    TestPeer one = TestPeer.start(vertx, 1);
    TestPeer two = TestPeer.start(vertx, 2);
    one.knows(two);
    one.awaitConnected(two);

    one.send(append(1, 2, 1, 5 * 1024 * 1024), heartbeat(1, 2, 1));

    until("delivered", () -> two.received().equals(List.of(heartbeat(1, 2, 1))));
    assertThat(one.stats(two).messagesDropped()).isEqualTo(1);
    until("reported", () -> !one.raftInputs().isEmpty());
    assertThat(one.raftInputs()).containsExactly(new RaftInput.Unreachable(2));
  }

  @Test
  void comesBackWhenTheOtherSideRestarts() {
    TestPeer one = TestPeer.start(vertx, 1);
    int port = Ports.free();
    TestPeer two = TestPeer.start(vertx, TestPeer.on(port, TestPeer.options(2)));
    one.knows(two);
    one.awaitConnected(two);
    one.send(heartbeat(1, 2, 1));
    until("delivered", () -> two.receivedCount() == 1);

    two.stop();

    until("reported", () -> one.count(new RaftInput.Unreachable(2)) > 0);
    TestPeer restarted = TestPeer.start(vertx, TestPeer.on(port, TestPeer.options(2)));
    one.awaitConnected(restarted);
    one.send(heartbeat(1, 2, 2));
    until("delivered anew", () -> restarted.received().equals(List.of(heartbeat(1, 2, 2))));
  }

  @Test
  void givesUpAnUnansweredAttemptWhenTheMemberIsHeardOf() throws IOException {
    // So patient that only the wake-up can explain a connection.
    TestPeer one = TestPeer.start(vertx, TestPeer.stallAfter(600_000, TestPeer.options(1)));
    ServerSocket dying = new ServerSocket(Ports.free(), 1, InetAddress.getLoopbackAddress());
    one.knows(Map.of(2L, List.of("http://127.0.0.1:" + dying.getLocalPort())));
    try (Socket unanswered = dying.accept()) {
      dying.close();
      await(vertx.timer(2 * TestPeer.options(1).reconnectMaxMillis())); // A new attempt is kept.
      TestPeer two =
          TestPeer.start(vertx, TestPeer.on(unanswered.getLocalPort(), TestPeer.options(2)));

      two.knows(one);

      one.awaitConnected(two);
    }
  }

  @Test
  void triesAtOnceWhenAMissingMemberIsHeardOf() {
    // So slow that only the wake-up can explain a connection.
    TestPeer one =
        TestPeer.start(vertx, TestPeer.reconnecting(600_000, 600_000, TestPeer.options(1)));
    int port = Ports.free();
    one.knows(Map.of(2L, List.of("http://127.0.0.1:" + port)));
    until(
        "given up for now",
        () -> {
          one.send(heartbeat(1, 2, 1));
          return one.count(new RaftInput.Unreachable(2)) > 1;
        });

    TestPeer back = TestPeer.start(vertx, TestPeer.on(port, TestPeer.options(2)));
    back.knows(one);

    one.awaitConnected(back);
  }

  @Test
  void reportsAMemberThatCannotBeReachedOncePerHeartbeat() {
    long heartbeatMillis = 600_000;
    TestPeer one =
        TestPeer.start(vertx, TestPeer.heartbeatEvery(heartbeatMillis, TestPeer.options(1)));
    TestPeer two = TestPeer.start(vertx, 2);
    one.knows(two);
    until("known", () -> !one.allStats().isEmpty());
    two.stop();

    until(
        "dropped",
        () -> {
          one.send(Collections.nCopies(100, heartbeat(1, 2, 1)));
          return one.stats(two).messagesDropped() > 1_000;
        });

    RaftInput unreachable = new RaftInput.Unreachable(2);
    until("reported", () -> one.raftInputs().contains(unreachable));
    // If they were connected, its end is reported as well.
    assertThat(one.raftInputs())
        .filteredOn(input -> !input.equals(new RaftInput.Gone(2)))
        .containsExactly(unreachable);
  }

  @Test
  void dropsWhatTheQueueDoesNotHoldAndRecovers() {
    long queueBytes = 1024 * 1024;
    TestPeer one =
        TestPeer.start(vertx, TestPeer.queue(queueBytes, TestPeer.options(1, 1024 * 1024)));
    TestPeer two = TestPeer.start(vertx, 2);
    FaultyProxy proxy = FaultyProxy.start(vertx, two.port());
    one.knows(Map.of(2L, List.of(proxy.url())));
    one.awaitConnected(two);

    proxy.freeze();
    long index = 0;
    while (one.stats(two).messagesDropped() == 0) {
      one.send(append(1, 2, ++index, 64 * 1024));
      assertThat(index).isLessThan(100_000);
    }
    until("reported", () -> one.count(new RaftInput.Unreachable(2)) > 0);
    assertThat(one.isConnected(two)).isTrue();

    proxy.thaw();
    until(
        "delivers again",
        () -> {
          one.send(heartbeat(1, 2, 99));
          return two.received().contains(heartbeat(1, 2, 99));
        });
    List<Long> indices =
        two.received().stream()
            .filter(Message.AppendRequest.class::isInstance)
            .map(message -> ((Message.AppendRequest) message).previous().index())
            .toList();
    assertThat(indices).isSorted().doesNotHaveDuplicates();
    proxy.stop();
  }

  @Test
  void noticesAPeerThatVanishedWithoutAWord() {
    TestPeer one = TestPeer.start(vertx, TestPeer.stallAfter(100, TestPeer.options(1)));
    TestPeer two = TestPeer.start(vertx, 2);
    FaultyProxy proxy = FaultyProxy.start(vertx, two.port());
    one.knows(Map.of(2L, List.of(proxy.url())));
    one.awaitConnected(two);

    proxy.freeze();

    until("noticed", () -> !one.isConnected(two));
    until("reported", () -> one.count(new RaftInput.Unreachable(2)) > 0);
    assertThat(one.count(new RaftInput.Gone(2))).as("it may still be there").isZero();
    proxy.stop();
  }

  @Test
  void noticesAtOnceThatTheProcessOfAPeerHasEnded() {
    TestPeer one =
        TestPeer.start(
            vertx, TestPeer.reconnecting(1, 1, TestPeer.stallAfter(600_000, TestPeer.options(1))));
    TestPeer two = TestPeer.start(vertx, 2);
    one.knows(two);
    one.awaitConnected(two);

    two.stop();

    until("reported", () -> one.count(new RaftInput.Gone(2)) == 1);
    TestPeer never = TestPeer.start(vertx, 3);
    never.stop();
    one.knows(never);
    until(
        "given up for now",
        () -> {
          one.send(heartbeat(1, 3, 1));
          return one.count(new RaftInput.Unreachable(3)) > 1;
        });
    assertThat(one.count(new RaftInput.Gone(3))).as("it was never there").isZero();
  }

  @Test
  void noticesTheEndOfAProcessThatClosesItsPortAfterItsConnections() {
    TestPeer one = TestPeer.start(vertx, TestPeer.reconnecting(1, 1, TestPeer.options(1)));
    TestPeer two = TestPeer.start(vertx, 2);
    FaultyProxy proxy = FaultyProxy.start(vertx, two.port());
    one.knows(Map.of(2L, List.of(proxy.url())));
    one.awaitConnected(two);
    proxy.hangUp();
    until("tried again", () -> proxy.hangUps() > 1);

    proxy.stop();

    until("reported", () -> one.count(new RaftInput.Gone(2)) == 1);
  }

  @Test
  @Tag("extended")
  void warnsOfAPeerThatCrashesButNotOfOneThatStops() {
    TestPeer one = TestPeer.start(vertx, 1);
    TestPeer stopping = TestPeer.start(vertx, 2);
    TestPeer crashing = TestPeer.start(vertx, 3);
    FaultyProxy proxy = FaultyProxy.start(vertx, crashing.port());
    one.knows(Map.of(2L, List.of(stopping.url()), 3L, List.of(proxy.url())));
    one.awaitConnected(stopping);
    one.awaitConnected(crashing);

    try (LogLines log = LogLines.of(PeerOptions.class.getPackage())) {
      stopping.stop();
      proxy.stop();

      until(() -> log.count("INFO", "waiting for peer") == 2);
      assertThat(log.find("WARN", "peer=2")).isEmpty();
      assertThat(log.find("WARN", "lost peer=3")).hasSize(1);
      assertThat(log.find("WARN", "process exited peer=3")).hasSize(1);
    }
  }

  @Test
  void aClosedPortAtAnotherAddressOfAPeerIsNotItsEnd() {
    TestPeer one = TestPeer.start(vertx, TestPeer.reconnecting(1, 600_000, TestPeer.options(1)));
    TestPeer two = TestPeer.start(vertx, 2);
    FaultyProxy proxy = FaultyProxy.start(vertx, two.port());
    FaultyProxy former = FaultyProxy.start(vertx, two.port());
    List<String> urls = List.of(proxy.url(), former.url());
    former.stop();
    one.knows(Map.of(2L, urls));
    one.awaitConnected(two);

    proxy.hangUp();

    until("tried both", () -> proxy.hangUps() > 1);
    assertThat(one.count(new RaftInput.Gone(2))).isZero();
    proxy.stop();
  }

  @Test
  void reconnectsAfterAnUnusedAddressOfThePeerWasDropped() {
    TestPeer one = TestPeer.start(vertx, TestPeer.reconnecting(1, 1, TestPeer.options(1)));
    TestPeer two = TestPeer.start(vertx, 2);
    FaultyProxy proxy = FaultyProxy.start(vertx, two.port());
    one.knows(Map.of(2L, List.of(Ports.freeUrl(), proxy.url())));
    one.awaitConnected(two);
    one.knows(Map.of(2L, List.of(proxy.url())));
    one.send(new Message.TimeoutNow(1, 2, 3));
    until("delivered", () -> two.receivedCount() == 1);

    proxy.stop();

    until("dialled again", () -> one.count(new RaftInput.Gone(2)) == 1);
  }

  @Test
  @Tag("extended")
  void staysConnectedWithoutAnyTraffic() {
    TestPeer one = TestPeer.start(vertx, TestPeer.stallAfter(500, TestPeer.options(1)));
    TestPeer two = TestPeer.start(vertx, TestPeer.stallAfter(500, TestPeer.options(2)));
    one.knows(two);
    one.awaitConnected(two);
    long idleSince = System.nanoTime();

    until(
        "idle for longer than the server would bear without pings",
        () -> System.nanoTime() - idleSince > TimeUnit.MILLISECONDS.toNanos(2_500));

    assertThat(one.isConnected(two)).isTrue();
    assertThat(one.raftInputs()).isEmpty();
  }

  @Test
  void followsAMemberToItsNewAddress() {
    TestPeer one = TestPeer.start(vertx, 1);
    TestPeer old = TestPeer.start(vertx, 2);
    one.knows(old);
    one.awaitConnected(old);
    TestPeer moved = TestPeer.start(vertx, 2);

    one.knows(moved);

    until(
        "delivered at the new address",
        () -> {
          one.send(heartbeat(1, 2, 4));
          return !moved.received().isEmpty();
        });
    int before = old.receivedCount();
    one.send(heartbeat(1, 2, 5));
    until("goes on there", () -> moved.received().contains(heartbeat(1, 2, 5)));
    assertThat(old.receivedCount()).isEqualTo(before);
  }

  @Test
  void findsAMovedMemberWhereDiscoverySawIt() {
    TestPeer one = TestPeer.start(vertx, 1);
    TestPeer old = TestPeer.start(vertx, 2);
    old.stop();
    TestPeer moved = TestPeer.start(vertx, 2);

    one.sees(Map.of("n2", List.of(moved.url())));
    one.knows(old);

    one.awaitConnected(moved);
  }

  @Test
  void findsAMemberThatTheLogKnowsByNameOnly() {
    TestPeer one = TestPeer.start(vertx, 1);
    TestPeer two = TestPeer.start(vertx, 2);
    one.knows(Map.of(2L, List.of()));

    one.sees(Map.of("n3", List.of("http://127.0.0.1:1"), "n2", List.of(two.url())));

    one.awaitConnected(two);
  }

  @Test
  void keepsAStreamThatWorksWhateverDiscoverySees() {
    TestPeer one = TestPeer.start(vertx, 1);
    TestPeer two = TestPeer.start(vertx, 2);
    TestPeer other = TestPeer.start(vertx, 2);
    one.sees(Map.of("n2", List.of(two.url())));
    one.knows(Map.of(2L, List.of()));
    one.awaitConnected(two);

    one.sees(Map.of("n2", List.of(other.url())));
    one.sees(Map.of());
    one.send(heartbeat(1, 2, 1));

    until("delivered", () -> two.received().contains(heartbeat(1, 2, 1)));
    assertThat(other.received()).isEmpty();
  }

  @Test
  void findsAMovedMemberWhenThatDials() {
    TestPeer one = TestPeer.start(vertx, 1);
    TestPeer old = TestPeer.start(vertx, 2);
    one.knows(old);
    one.awaitConnected(old);
    old.stop();
    int port = Ports.free();
    TestPeer moved =
        TestPeer.start(
            vertx,
            TestPeer.on(port, TestPeer.options(2))
                .withPeerUrls(List.of("http://127.0.0.1:" + port)));

    moved.knows(one);

    one.awaitConnected(moved);
  }

  @Test
  void triesEachOfSeveralAddresses() {
    TestPeer one =
        TestPeer.start(vertx, TestPeer.reconnecting(600_000, 600_000, TestPeer.options(1)));
    TestPeer two = TestPeer.start(vertx, 2);
    TestPeer gone = TestPeer.start(vertx, 3);
    gone.stop();

    one.knows(Map.of(2L, List.of("http://127.0.0.1:" + gone.port(), "not a url", two.url())));

    one.awaitConnected(two);
  }

  @Test
  void takesMessagesOfAMemberItDoesNotKnowYet() {
    TestPeer leader = TestPeer.start(vertx, 1);
    TestPeer learner = TestPeer.start(vertx, 2);

    leader.knows(learner);
    leader.send(append(1, 2, 1, 10));

    until("delivered", () -> learner.received().equals(List.of(append(1, 2, 1, 10))));
  }

  @Test
  void answersAMemberItDoesNotKnowYet() {
    int port = Ports.free();
    TestPeer leader =
        TestPeer.start(
            vertx,
            TestPeer.on(port, TestPeer.options(1))
                .withPeerUrls(List.of("http://127.0.0.1:" + port)));
    TestPeer behind = TestPeer.start(vertx, 2);
    TestPeer third = TestPeer.start(vertx, 3);
    behind.knows(third);
    leader.knows(behind);
    leader.send(append(1, 2, 1, 10));
    until("delivered", () -> behind.received().equals(List.of(append(1, 2, 1, 10))));

    behind.knows(third); // The log has not come to the leader yet.
    behind.send(heartbeat(2, 1, 1));

    until("answered", () -> leader.received().equals(List.of(heartbeat(2, 1, 1))));
  }

  @Test
  void doesNotDialItself() {
    TestPeer one = TestPeer.start(vertx, 1);
    TestPeer two = TestPeer.start(vertx, 2);

    one.knows(two);
    one.awaitConnected(two);

    assertThat(one.allStats()).singleElement().returns(2L, PeerStats::member);
  }

  @Test
  void endsTheStreamToAMemberThatLeft() {
    TestPeer one = TestPeer.start(vertx, 1);
    TestPeer two = TestPeer.start(vertx, 2);
    one.knows(two);
    one.awaitConnected(two);

    one.knows();

    until("forgotten", () -> one.allStats().isEmpty());
    one.send(heartbeat(1, 2, 1));
    one.knows(two);
    one.awaitConnected(two);
    assertThat(two.received()).isEmpty();
  }

  @Test
  void stopsWithinSecondsWhileEverythingIsBusy() {
    TestPeer one = TestPeer.start(vertx, 1);
    TestPeer two = TestPeer.start(vertx, 2);
    one.knows(two);
    two.knows(one);
    one.awaitConnected(two);
    two.awaitConnected(one);
    for (int i = 1; i <= 200; i++) {
      one.send(append(1, 2, i, 64 * 1024));
      two.send(append(2, 1, i, 64 * 1024));
    }

    TimeLimits.within(TimeLimits.seconds(3, 15), () -> List.of(one, two).forEach(TestPeer::stop));
  }

  @Test
  void stopsWithinSecondsWhenNobodyAnswersAnyMore() {
    TestPeer one = TestPeer.start(vertx, 1);
    TestPeer two = TestPeer.start(vertx, 2);
    FaultyProxy proxy = FaultyProxy.start(vertx, two.port());
    one.knows(Map.of(2L, List.of(proxy.url())));
    one.awaitConnected(two);
    proxy.freeze();
    for (int i = 1; i <= 400; i++) {
      one.send(append(1, 2, i, 64 * 1024));
    }

    TimeLimits.within(TimeLimits.seconds(3, 15), () -> List.of(one, two).forEach(TestPeer::stop));
    proxy.stop();
  }
}
