package io.balsa.client.recipe;

import static io.balsa.kit.Await.await;
import static io.balsa.kit.Await.failure;
import static io.balsa.kit.Await.until;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.balsa.client.BalsaClient;
import io.balsa.client.BalsaException;
import io.balsa.client.Operation;
import io.balsa.client.PutOptions;
import io.balsa.client.RefusedException;
import io.balsa.client.SharedValue;
import io.balsa.client.SharedValues;
import io.balsa.client.Txn;
import io.balsa.client.ValueChange;
import io.balsa.client.ValueChange.Removal;
import io.balsa.client.ValueChangeStream;
import io.balsa.client.ValueEntry;
import io.balsa.client.ValueEntry.Bad;
import io.balsa.client.ValueEntry.Good;
import io.balsa.client.faulty.FaultyLink;
import io.balsa.client.faulty.MemberLinks;
import io.balsa.client.link.Effect;
import io.balsa.client.link.LinkCalls;
import io.balsa.client.spi.InternalClient;
import io.balsa.kit.LogLines;
import io.balsa.kit.OnEachThreadingModel;
import io.balsa.kit.TempMember;
import io.balsa.kit.TestVerticle;
import io.balsa.protocol.RequestKind;
import io.vertx.core.Future;
import io.vertx.core.ThreadingModel;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.json.JsonObject;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests typed values under a prefix. The simulator accepts no such keys, so the member is real. */
class TypedValuesTest {
  private static final AtomicInteger TESTS = new AtomicInteger();
  private static final Quota DEFAULTS = new Quota(100, "free");
  private static final String BAD = "{\"perMinte\": 5}";

  record Quota(int perMinute, String plan) {
    Quota {
      if ("broken".equals(plan)) {
        throw new AssertionError("a bug in the constructor");
      }
    }

    Quota plusOne() {
      return new Quota(perMinute + 1, plan);
    }
  }

  @TempMember private static MemberLinks member;

  private final String prefix = "tenants" + TESTS.incrementAndGet() + "/";
  private final FaultyLink link = member.faultyLink();
  private final BalsaClient client = member.client(link);
  private final BalsaClient operator = member.client();
  private final SharedValues<Quota> tenants = client.values(prefix, Quota.class, DEFAULTS);
  private final Queue<String> seen = new ConcurrentLinkedQueue<>();

  @AfterEach
  void close() {
    await(Future.all(client.close(), operator.close()));
  }

  private static String json(int perMinute) {
    return "{\"perMinute\": " + perMinute + "}";
  }

  private long store(String name, String json) {
    return await(operator.put(prefix + name, json)).revision();
  }

  /** Stores entries whose names count from 1,000,000. */
  private void fill(int count, String json) {
    for (int first = 0; first < count; first += 100) {
      Txn txn = new Txn();
      IntStream.range(first, first + 100)
          .forEach(i -> txn.then(Operation.put(prefix + (1_000_000 + i), json)));
      await(operator.txn(txn));
    }
  }

  private static String text(ValueChange<Quota> change) {
    return switch (change) {
      case Good<Quota> good -> good.name() + "=" + good.value().perMinute();
      case Bad<Quota> bad -> bad.name() + " is bad";
      case Removal<Quota> removal -> removal.name() + " is removed";
    };
  }

  private ValueChangeStream<Quota> record(ValueChangeStream<Quota> stream) {
    return stream
        .exceptionHandler(failure -> seen.add(failure.getMessage()))
        .endHandler(_ -> seen.add("end"))
        .handler(change -> seen.add(text(change)));
  }

  private ValueChangeStream<Quota> observe() {
    ValueChangeStream<Quota> stream = record(tenants.observe());
    await(stream.synced());
    return stream;
  }

  private void assertNext(String... changes) {
    until(() -> seen.size() >= changes.length);
    assertThat(seen).containsExactly(changes);
    seen.clear();
  }

  private Set<String> badValues() {
    return InternalClient.of(client).badValues();
  }

  private static String kind(Future<?> call) {
    return ((BalsaException) failure(call)).kind();
  }

  @ParameterizedTest
  @ValueSource(strings = {"acme", "eu/acme", "/", "a%2Fb", "Müller & Söhne", "😀", "\0", "\uFFFD"})
  void anyTextNamesOneKey(String name) {
    store(name + "/longer", json(7));
    assertThat(await(tenants.get(name))).isEqualTo(DEFAULTS);

    assertThat(await(tenants.update(name, Quota::plusOne))).isEqualTo(new Quota(101, "free"));

    assertThat(await(operator.get(prefix + name)).json().getInteger("perMinute")).isEqualTo(101);
    assertThat(await(tenants.list()))
        .containsExactly(
            new Good<>(name, new Quota(101, "free")),
            new Good<>(name + "/longer", new Quota(7, "free")));
    assertThat(await(tenants.remove(name))).isTrue();
    assertThat(await(tenants.remove(name))).isFalse();
    assertThat(await(tenants.list())).map(ValueEntry::name).containsExactly(name + "/longer");
  }

  @Test
  void aNameWithoutAKeyOfItsOwnIsRefused() {
    store("?", json(7));

    for (String name : List.of("", "\uD83D", "x".repeat(4_096))) {
      assertThat(kind(tenants.get(name))).isEqualTo("invalid");
      assertThat(kind(tenants.update(name, Quota::plusOne))).isEqualTo("invalid");
      assertThat(kind(tenants.remove(name))).isEqualTo("invalid");
    }
    assertThat(await(tenants.list())).containsExactly(new Good<>("?", new Quota(7, "free")));
  }

  @ParameterizedTest
  @ValueSource(strings = {"", "tenants", "balsa/", "balsa/value/", "\uD83D/"})
  void aPrefixThatCouldCoverOtherKeysIsRefused(String invalid) {
    assertThatThrownBy(() -> client.values(invalid, Quota.class, DEFAULTS))
        .isInstanceOfSatisfying(
            RefusedException.class, e -> assertThat(e.kind()).isEqualTo("invalid"))
        .hasMessageContaining("ends with a slash");
  }

  @Test
  void aKeyWithoutANameIsNoEntry() {
    Buffer binary = Buffer.buffer(prefix).appendByte((byte) 0xFF);
    await(operator.put(binary, Buffer.buffer(json(1)), new PutOptions()));
    store("", json(2));
    store("\uFFFD", json(3));

    try (LogLines log = LogLines.of(ValueStream.class.getPackage())) {
      observe();
      assertThat(log.count("WARN", "leaving out a key", prefix)).isEqualTo(2);
    }
    assertThat(await(tenants.list())).map(TypedValuesTest::text).containsExactly("\uFFFD=3");
    await(operator.deletePrefix(Buffer.buffer(prefix)));
    store("last", json(4));

    assertNext("\uFFFD=3", "\uFFFD is removed", "last=4");
  }

  @Test
  void anEntryAndTheTypedValueOfItsKeyUpdateExactlyOnce() {
    SharedValue<Quota> single = operator.value(prefix + "acme", Quota.class, DEFAULTS);
    link.nextWrites(FaultyLink.Fault.NO_ANSWER);

    await(
        Future.all(
            IntStream.range(0, 20)
                .mapToObj(
                    i ->
                        i % 2 == 0
                            ? single.update(Quota::plusOne)
                            : tenants.update("acme", Quota::plusOne))
                .toList()));

    assertThat(await(tenants.get("acme")).perMinute()).isEqualTo(120);
  }

  @Test
  void aRemovalWhoseResponseIsLostStillReportsThatTheEntryExisted() {
    await(tenants.update("acme", Quota::plusOne));
    link.nextWrites(FaultyLink.Fault.NO_ANSWER);

    assertThat(await(tenants.remove("acme"))).isTrue();
  }

  @Test
  void aBadEntryIsListedByItsNameAndCanOnlyBeRemoved() {
    store("a", json(1));
    store("b", BAD);
    store("c", json(3));

    List<ValueEntry<Quota>> entries = await(tenants.list());

    assertThat(entries).map(TypedValuesTest::text).containsExactly("a=1", "b is bad", "c=3");
    assertThat(((Bad<Quota>) entries.get(1)).reason())
        .contains(prefix + "b", "found 'perMinte', expected 'perMinute'");
    assertThat(kind(tenants.get("b"))).isEqualTo("bad-value");
    assertThat(kind(tenants.update("b", _ -> DEFAULTS))).isEqualTo("bad-value");
    assertThat(await(tenants.remove("b"))).isTrue();
  }

  @Test
  void anObserverCountsABadEntryUntilItIsCorrectedOrRemovedOrTheObserverStops() {
    List.of("a", "b", "c").forEach(name -> store(name, BAD));
    store("d", json(4));

    ValueChangeStream<Quota> stream = observe();
    assertThat(seen).containsExactly("a is bad", "b is bad", "c is bad", "d=4");
    assertThat(badValues()).containsExactly(prefix + "a", prefix + "b", prefix + "c");
    seen.clear();

    store("a", json(1));
    await(tenants.remove("b"));
    store("c", "still bad");
    store("d", BAD);
    assertNext("a=1", "b is removed", "c is bad", "d is bad");
    assertThat(badValues()).containsExactly(prefix + "c", prefix + "d");

    stream.handler(null);
    until(() -> badValues().isEmpty() && link.openWatches() == 0);
  }

  @Test
  void possibleMistakesDoNotCrowdABadEntryOutOfTheLog() {
    fill(100, "{\"colour\": \"red\"}");
    store("z", BAD);

    try (LogLines log = LogLines.of(ValueStream.class.getPackage())) {
      observe();

      assertThat(log.count("WARN", "may have a mistake", "colour")).isEqualTo(10);
      assertThat(log.count("WARN", "balsa put", prefix + "z")).isOne();
    }
  }

  @Test
  void anErrorOfTheConstructorFailsAListAndAnObserver() {
    store("a", "{\"plan\": \"broken\"}");

    assertThat(failure(tenants.list())).hasMessage("a bug in the constructor");
    assertThat(failure(record(tenants.observe()).synced())).hasMessage("a bug in the constructor");
    assertNext("a bug in the constructor", "end");
  }

  @Test
  void anObserverOfNoEntriesIsSyncedAndEndsWithItsClient() {
    observe();

    await(client.close());

    assertNext("end");
    assertThat(kind(record(tenants.observe()).synced())).isEqualTo("client-closed");
  }

  @Test
  void anObserverIsNotSyncedWhileOneEntryIsUndelivered() {
    fill(2_500, json(1));
    ValueChangeStream<Quota> stream = record(tenants.observe().pause());

    stream.fetch(2_499);
    until(() -> seen.size() == 2_499);
    assertThat(stream.synced().isComplete()).isFalse();

    stream.handler(null);
    assertThat(kind(stream.synced())).isEqualTo("stream-closed");
  }

  @Test
  void aListOfSeveralPagesHasOneRevision() {
    fill(2_500, json(1) + " ".repeat(900));
    List<Future<?>> writes = new ArrayList<>();
    TypedValues<Quota> values = InternalClient.of(client).values(prefix, Quota.class, DEFAULTS);

    List<ValueEntry<Quota>> entries =
        await(values.list(() -> writes.add(operator.deletePrefix(Buffer.buffer(prefix)))));

    assertThat(link.pages).hasValueGreaterThan(2);
    await(Future.all(writes));
    assertThat(entries).hasSize(2_500).isSortedAccordingTo((a, b) -> a.name().compareTo(b.name()));
  }

  @Test
  void afterACompactionAnObserverGetsExactlyWhatHasChanged() {
    List.of("changed", "removed", "same", "spoilt").forEach(name -> store(name, json(1)));
    store("wasBad", BAD);
    observe();
    until(() -> link.openWatches() == 1);
    seen.clear();

    link.refusesWatches = true;
    link.endWatches(false);
    store("changed", json(2));
    await(operator.delete(prefix + "removed"));
    await(operator.delete(prefix + "wasBad"));
    JsonObject revision = new JsonObject().put("revision", store("spoilt", BAD));
    await(member.link().send(LinkCalls.document(RequestKind.COMPACT, revision, Effect.WRITE)));
    link.refusesWatches = false;

    assertNext("removed is removed", "wasBad is removed", "changed=2", "spoilt is bad");
    assertThat(badValues()).containsExactly(prefix + "spoilt");
    store("same", json(3));
    assertNext("same=3");
  }

  @Test
  @Tag("extended")
  void afterARestoreAnObserverGetsTheOlderEntries(@TempDir Path directory) {
    store("a", json(2));
    store("newer", BAD);
    observe();
    until(() -> link.openWatches() == 1);
    seen.clear();
    MemberLinks restored = member.another(directory);
    await(restored.client().put(prefix + "a", json(1)));

    link.moveTo(restored.link());
    link.endWatches(false);

    assertNext("newer is removed", "a=1");
    assertThat(badValues()).isEmpty();
    await(client.close());
    restored.stop();
  }

  @ParameterizedTest
  @OnEachThreadingModel
  void aVerticleGetsTheEntriesOnItsContextUntilItIsUndeployed(ThreadingModel model) {
    fill(300, BAD);
    TestVerticle verticle = TestVerticle.deploy(member.vertx, model);
    AtomicInteger onContext = new AtomicInteger();

    ValueChangeStream<Quota> stream =
        verticle.run(
            () ->
                tenants
                    .observe()
                    .handler(
                        _ -> {
                          TestVerticle.yieldIfVirtual();
                          if (verticle.context().equals(Vertx.currentContext())) {
                            onContext.incrementAndGet();
                          }
                        }));

    int whenSynced = await(stream.synced().map(_ -> onContext.get()));
    assertThat(whenSynced).isEqualTo(300);
    verticle.undeploy();
    until(() -> badValues().isEmpty() && link.openWatches() == 0);
  }

  @Test
  @Tag("extended")
  void manyBadEntriesTakeOneWatchAndFewLinesAndShareTheEventLoop() {
    fill(10_000, BAD);
    AtomicInteger changes = new AtomicInteger();
    AtomicInteger sinceTimer = new AtomicInteger();
    AtomicInteger betweenTimersMax = new AtomicInteger();

    try (LogLines log = LogLines.of(ValueStream.class.getPackage())) {
      ValueChangeStream<Quota> stream = tenants.observe();
      stream.handler(
          _ -> {
            changes.incrementAndGet();
            if (sinceTimer.getAndIncrement() == 0) {
              member.vertx.setTimer(1, _ -> sinceTimer.set(0));
            }
            betweenTimersMax.accumulateAndGet(sinceTimer.get(), Math::max);
          });
      await(stream.synced());
      assertThat(changes).hasValue(10_000);
      assertThat(badValues().size()).isEqualTo(10_000);

      await(operator.deletePrefix(Buffer.buffer(prefix)));
      until(() -> changes.get() == 20_000);

      assertThat(log.count("WARN") + log.count("INFO")).isBetween(22L, 44L);
    }
    assertThat(badValues()).isEmpty();
    assertThat(link.openWatches()).isOne();
    assertThat(betweenTimersMax).hasValueLessThanOrEqualTo(1_000);
  }
}
