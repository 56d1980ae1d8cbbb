package io.balsa.jdk;

import io.balsa.client.BalsaClient;
import io.balsa.config.TemporaryStore;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/** The three members of an {@link AotTraining}, which lead, follow, hand over and restart. */
final class TrainingCluster implements AutoCloseable {
  private static final int MEMBERS = 3;
  private static final long TURN_MILLIS = 1_000;
  // A recording JVM is slow, and an image may be built on an emulated processor.
  private static final Duration ELECTION_TIMEOUT = Duration.ofSeconds(5);
  private static final Duration REQUEST_TIMEOUT = Duration.ofMinutes(1);

  private final List<String> urls = TemporaryStore.freeUrls(2 * MEMBERS);
  private final Deque<Runnable> cleanUp = new ArrayDeque<>();

  void train() {
    // Nobody uses this member's client, so it has no lease to revoke when it stops last.
    start(settings(0));
    BalsaMember second = start(settings(1));
    MemberSettings ofThird = settings(2);
    BalsaMember third = start(ofThird);
    try (BalsaStore overHttp = overHttp(0);
        BalsaStore overEventBus = overEventBus(third)) {
      CompletableFuture<Void> calls =
          TrainingCalls.start(List.of(second, third, overHttp, overEventBus));
      for (int turn = 0; !calls.isDone(); turn++) {
        String successor = name(turn % MEMBERS);
        TrainingCalls.attempt(() -> second.members().moveLeader(successor));
        calls.copy().completeOnTimeout(null, TURN_MILLIS, TimeUnit.MILLISECONDS).join();
      }
      calls.join();
    }
    TrainingCalls.attempt(() -> second.members().moveLeader(name(2)));
    third.close();
    start(ofThird).put("restarted", "");
  }

  private static String name(int number) {
    return "training" + number;
  }

  private String clientUrl(int number) {
    return urls.get(2 * number);
  }

  private String peerUrl(int number) {
    return urls.get(2 * number + 1);
  }

  private MemberSettings settings(int number) {
    TemporaryStore store = new TemporaryStore();
    cleanUp.push(store::delete);
    MemberSettings settings = new MemberSettings();
    store.defaults().forEach(settings::set);
    return settings
        .name(name(number))
        .listenClientUrls(clientUrl(number))
        .listenPeerUrl(peerUrl(number))
        .initialCluster(
            IntStream.range(0, MEMBERS)
                .mapToObj(other -> name(other) + "=" + peerUrl(other))
                .collect(Collectors.joining(",")))
        .set("election-timeout", ELECTION_TIMEOUT)
        .set("request-timeout", REQUEST_TIMEOUT);
  }

  private BalsaMember start(MemberSettings settings) {
    BalsaMember member = BalsaMember.start(settings);
    cleanUp.push(member::close);
    return member;
  }

  private BalsaStore overHttp(int number) {
    return BalsaStore.connect(
        new ClientSettings().endpoints(clientUrl(number)).requestTimeout(REQUEST_TIMEOUT));
  }

  private static BalsaStore overEventBus(BalsaMember member) {
    BalsaClient client = BalsaClient.onEventBus(member.loop().vertx(), REQUEST_TIMEOUT.toMillis());
    return new BalsaStore(
        member.loop(), client, () -> client.close().toCompletionStage().toCompletableFuture());
  }

  /** Stops the members, the newest first, and deletes their data. */
  @Override
  public void close() {
    if (!cleanUp.isEmpty()) {
      try {
        cleanUp.pop().run();
      } finally {
        close();
      }
    }
  }
}
