package io.balsa.client.recipe;

import static io.balsa.kit.Await.await;
import static io.balsa.kit.Await.failure;
import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.client.BalsaClient;
import io.balsa.client.BalsaClientOptions;
import io.balsa.client.BalsaException;
import io.balsa.client.DeleteResult;
import io.balsa.client.MachineClient;
import io.balsa.client.MachineInfo;
import io.balsa.client.OutcomeUnknownException;
import io.balsa.client.RefusedException;
import io.balsa.client.WatchEvent;
import io.balsa.client.WatchOptions;
import io.balsa.client.core.ClientContext;
import io.balsa.client.core.Deadline;
import io.balsa.client.core.VertxScheduler;
import io.balsa.client.faulty.FaultyLink;
import io.balsa.client.faulty.MemberLinks;
import io.balsa.client.lease.KeptLease;
import io.balsa.client.lease.Leases;
import io.balsa.client.lease.Session;
import io.balsa.client.link.Link;
import io.balsa.client.link.LinkCall;
import io.balsa.client.link.LinkCalls;
import io.balsa.client.link.OnceKey;
import io.balsa.client.spi.InternalClient;
import io.balsa.examples.Stock;
import io.balsa.examples.Tally;
import io.balsa.kit.Await;
import io.balsa.kit.Echo;
import io.balsa.kit.FaultyProxy;
import io.balsa.kit.Shelf;
import io.balsa.kit.TempVertx;
import io.balsa.kit.TestMember;
import io.balsa.kit.TestUsers;
import io.balsa.machine.Machine;
import io.balsa.machine.MachineType;
import io.balsa.machine.State;
import io.balsa.protocol.RequestKind;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.json.JsonObject;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BiFunction;
import java.util.function.IntFunction;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

/** Commands and queries of a real member. The tests share it, and so each reads the sum first. */
class MachineClientTest {
  private static final Echo ECHO = new Echo("écho?%#\uD83E\uDD9C");
  private static final Echo DOTS = new Echo("..");
  private static final Echo REMOVED = new Echo("removed");
  private static final Hooked HOOKED = new Hooked();

  @TempVertx private static Vertx vertx;
  @TempDir private static Path directory;
  private static TestMember member;

  private final List<BalsaClient> clients = new ArrayList<>();

  enum Way {
    IN_PROCESS,
    HTTP,
    EVENT_BUS
  }

  /** Counts its commands and refuses the command false. It lets a test act before the response. */
  private static final class Hooked implements Machine<Boolean, Long> {
    private volatile Runnable onNext;

    @Override
    public MachineType<Boolean, Long> type() {
      return MachineType.of("hooked", Boolean.class, Long.class);
    }

    @Override
    public Long apply(Boolean isGood, State state) {
      Runnable hook = onNext;
      onNext = null;
      if (hook != null) {
        hook.run();
      }
      if (!isGood) {
        throw new IllegalStateException("no");
      }
      long count = state.get("count", Long.class).orElse(0L) + 1;
      state.put("count", count);
      return count;
    }
  }

  @BeforeAll
  static void start() {
    member =
        TestMember.start(
            vertx,
            TestMember.small(directory.resolve("shared"))
                .addMachine(new Tally())
                .addMachine(new Stock())
                .addMachine(new Shelf())
                .addMachine(ECHO)
                .addMachine(DOTS)
                .addMachine(REMOVED)
                .addMachine(HOOKED));
  }

  @AfterEach
  void closeClients() {
    clients.forEach(client -> await(client.close()));
  }

  private BalsaClient client(Way way) {
    return switch (way) {
      case IN_PROCESS -> member.client();
      case HTTP -> http(member.url(), new BalsaClientOptions());
      case EVENT_BUS -> kept(BalsaClient.onEventBus(vertx, 7_000));
    };
  }

  private BalsaClient http(String url, BalsaClientOptions options) {
    return kept(BalsaClient.create(vertx, options.setEndpoints(List.of(url))));
  }

  private BalsaClient kept(BalsaClient client) {
    clients.add(client);
    return client;
  }

  private static long sum() {
    return await(member.client().machine(Tally.TYPE).query(0L));
  }

  /** Makes all calls in one turn of an event loop. */
  private static <T> List<Future<T>> atOnce(int count, IntFunction<Future<T>> call) {
    Promise<List<Future<T>>> made = Promise.promise();
    vertx.runOnContext(none -> made.complete(IntStream.range(0, count).mapToObj(call).toList()));
    return await(made.future());
  }

  private static BalsaException refused(Future<?> call, String kind) {
    return failed(call, RefusedException.class, kind);
  }

  private static BalsaException failed(
      Future<?> call, Class<? extends BalsaException> type, String kind) {
    Throwable failure = failure(call);
    assertThat(failure).isInstanceOf(type);
    assertThat(type.cast(failure).kind()).as(failure.getMessage()).isEqualTo(kind);
    return type.cast(failure);
  }

  @ParameterizedTest
  @EnumSource
  void submitsAndQueriesRecordsAndAWatchSeesTheirKeys(Way way) {
    BalsaClient client = client(way);
    MachineClient<Stock.Command, Integer> stock = client.machine(Stock.TYPE);
    String item = "nägel-" + way;
    List<WatchEvent> events = new CopyOnWriteArrayList<>();
    await(client.watch(WatchOptions.ofPrefix(Stock.TYPE.keyPrefix() + "item/" + item)))
        .handler(events::add);

    assertThat(await(stock.submit(new Stock.Deliver(item, 5)))).isEqualTo(5);
    assertThat(await(stock.submit(new Stock.Reserve("a" + way, item, 3, Duration.ofHours(1)))))
        .isEqualTo(2);
    assertThat(
            refused(
                stock.submit(new Stock.Reserve("b" + way, item, 3, Duration.ofHours(1))),
                "command-refused"))
        .hasMessage("not enough " + item);

    assertThat(await(stock.query(new Stock.Available(item)))).isEqualTo(2);
    assertThat(refused(stock.query(new Stock.Confirm("a")), "command-refused"))
        .hasMessageStartingWith("not a query");
    Await.until(() -> events.size() == 2);
    assertThat(events).map(event -> event.changes().get(0).item().text()).containsExactly("5", "2");
  }

  @ParameterizedTest
  @EnumSource
  void passesBytesAndNamesOnUntouched(Way way) {
    BalsaClient client = client(way);
    List<byte[]> inputs =
        List.of(new byte[0], new byte[] {0, -1, '\n'}, new byte[] {' ', '1', '.', '5', '0'});

    for (Echo echo : List.of(ECHO, DOTS)) {
      MachineClient<byte[], byte[]> machine = client.machine(echo.type());
      for (byte[] input : inputs) {
        assertThat(await(machine.submit(input))).isEqualTo(input);
        assertThat(await(machine.query(input))).isEqualTo(input);
      }
    }
  }

  @ParameterizedTest
  @EnumSource
  void refusesBadInputWithTheReason(Way way) {
    BalsaClient client = client(way);
    MachineClient<byte[], byte[]> echo = client.machine(ECHO.type());
    MachineClient<Long, Long> missing = client.machine(MachineType.of("x", Long.class, Long.class));
    MachineClient<Object, Long> untyped =
        client.machine(MachineType.of("tally", Object.class, Long.class));
    byte[] huge = new byte[10 * TestMember.SMALL_REQUEST_BYTES_MAX];

    refused(missing.submit(1L), "machine-not-found");
    refused(missing.query(1L), "machine-not-found");
    assertThat(refused(echo.submit(huge), "too-large")).hasMessageContaining("100000");
    refused(echo.query(huge), "too-large");
    assertThat(refused(echo.submit(new byte[40_000]), "command-limit"))
        .hasMessageContaining("bytes in its result");
    assertThat(refused(untyped.submit("one"), "command-refused")).hasMessageContaining("'one'");
    assertThat(refused(untyped.submit(new Object()), "invalid")).hasMessageContaining("Object");
    refused(untyped.submit(null), "invalid");
  }

  @ParameterizedTest
  @EnumSource
  @Tag("extended")
  void appliesEachOfManyConcurrentCommandsOnce(Way way) {
    int count = way == Way.HTTP ? 10_000 : 300;
    MachineClient<Long, Long> tally = client(way).machine(Tally.TYPE);
    long before = sum();

    List<Long> sums = await(Future.all(atOnce(count, i -> tally.submit(1L)))).list();

    assertThat(sums.stream().sorted().toList())
        .isEqualTo(LongStream.rangeClosed(before + 1, before + count).boxed().toList());
  }

  @Test
  void aClientWithASessionSendsCommandsInItAndQueuesMoreOfThemThanWrites() {
    List<String> sessions = new CopyOnWriteArrayList<>();
    BalsaClient once = await(recording(sessions).exactlyOnce(30));
    long before = sum();

    await(Future.all(atOnce(1_500, i -> once.machine(Tally.TYPE).submit(1L))));
    await(once.put("k", "v"));

    assertThat(sum()).isEqualTo(before + 1_500);
    assertThat(sessions.stream().distinct()).hasSize(1);
  }

  @Test
  void theQueueOfASessionIsBoundedInLengthAndInTime() {
    FaultyLink link = new MemberLinks(member).faultyLink();
    ClientContext context = new ClientContext(VertxScheduler.create(member.vertx()));
    KeptLease lease = await(new Leases(context, link).grant(30, KeptLease.Use.PLAIN));
    Session session = new Session(context, link, lease);
    LinkCall<DeleteResult> write = LinkCalls.deletePrefix(Buffer.buffer("none"));
    link.holdAnswers();
    List<Future<DeleteResult>> first = atOnce(Session.WINDOW, i -> session.send(write));

    refused(session.send(write.until(Deadline.in(1, context.scheduler()))), "timeout");
    List<Future<DeleteResult>> queued = atOnce(Session.WAITING_MAX, i -> session.send(write));
    refused(session.send(write), "too-many-requests");
    link.releaseAnswers();

    await(Future.all(first));
    await(Future.all(queued));
    assertThat(link.memory().newest()).isEqualTo(Session.WINDOW + Session.WAITING_MAX);
    await(lease.revoke());
  }

  @Test
  void batchesCarryLargeResults() {
    MachineClient<byte[], byte[]> echo = client(Way.HTTP).machine(ECHO.type());
    byte[] large = new byte[11_000];
    Arrays.fill(large, (byte) 7);
    await(Future.all(atOnce(2, i -> echo.query(large)))); // The link learns that batches work.

    List<byte[]> results =
        await(Future.all(atOnce(256, i -> i % 2 == 0 ? echo.submit(large) : echo.query(large))))
            .list();

    assertThat(results).allMatch(result -> Arrays.equals(result, large));
  }

  @Test
  void aCommandWhoseConnectionIsCutBeforeTheResponseCountsOnce() {
    FaultyProxy proxy = FaultyProxy.start(vertx, member.port());
    MachineClient<Boolean, Long> hooked =
        http(proxy.url(), new BalsaClientOptions()).machine(HOOKED.type());
    long before = await(hooked.submit(true));
    List<Integer> cut = new CopyOnWriteArrayList<>();

    HOOKED.onNext = () -> cut.add(proxy.cut());
    assertThat(await(hooked.submit(true))).isEqualTo(before + 1);
    HOOKED.onNext = () -> cut.add(proxy.cut());
    assertThat(refused(hooked.submit(false), "command-refused")).hasMessage("no");

    assertThat(await(hooked.submit(true))).isEqualTo(before + 2);
    assertThat(cut).hasSize(2).doesNotContain(0);
  }

  @Test
  void replacesItsSessionWhenThatHasEndedAndRevokesItWhenClosed() {
    List<String> sessions = new CopyOnWriteArrayList<>();
    BalsaClient client = recording(sessions);
    MachineClient<Long, Long> tally = client.machine(Tally.TYPE);
    Link other = new MemberLinks(member).link();
    long before = await(tally.submit(0L));

    await(other.send(LinkCalls.revokeLease(sessions.get(0))));
    await(Future.all(atOnce(300, i -> tally.submit(1L))));

    assertThat(sum()).isEqualTo(before + 300);
    assertThat(sessions.stream().distinct()).hasSize(2);
    await(client.close());
    refused(other.send(LinkCalls.keepAlive(sessions.get(sessions.size() - 1))), "lease-not-found");
    refused(tally.submit(1L), "client-closed");
    await(other.close());
  }

  @Test
  void closingRefusesOnlyCommandsThatWereNotApplied() {
    BalsaClient client = client(Way.HTTP);
    MachineClient<Long, Long> tally = client.machine(Tally.TYPE);
    long before = await(tally.submit(0L));

    List<Future<Long>> commands =
        atOnce(3_000, i -> i < 2_999 ? tally.submit(1L) : client.close().map(0L));

    Await.until(() -> commands.stream().allMatch(Future::isComplete));
    long refused =
        commands.stream().filter(each -> each.cause() instanceof RefusedException).count();
    long applied = commands.stream().filter(Future::succeeded).count() - 1;
    assertThat(refused).isPositive();
    assertThat(sum() - before).isBetween(applied, 2_999 - refused);
  }

  @Test
  void aCommandIsRefusedIfItsSessionCannotBeOpenedAndTheNextTriesAgain() {
    AtomicBoolean isDown = new AtomicBoolean(true);
    MachineClient<Long, Long> tally =
        through(
                (call, send) ->
                    call.kind() == RequestKind.LEASE_GRANT && isDown.get() ? lost() : send.get())
            .machine(Tally.TYPE);
    long before = sum();

    refused(tally.submit(1L), "timeout");
    isDown.set(false);

    assertThat(await(tally.submit(1L))).isEqualTo(before + 1);
  }

  @ParameterizedTest
  @CsvSource({"404, machine-not-found", "403, permission-denied", "401, token-invalid"})
  void anAppliedCommandDoesNotLookRefusedIfItsRetryDoesNotReachTheSession(int status, String kind) {
    AtomicBoolean isFirst = new AtomicBoolean(true);
    RefusedException gone = new RefusedException(status, kind, "gone");
    BalsaClient client =
        through(
            (call, send) -> {
              if (call.kind() != RequestKind.COMMAND) {
                return send.get();
              }
              return isFirst.getAndSet(false)
                  ? send.get().compose(applied -> lost())
                  : Future.failedFuture(gone);
            });

    failed(client.machine(Tally.TYPE).submit(1L), OutcomeUnknownException.class, "timeout");
  }

  @Test
  void aResultThatDoesNotDecodeDoesNotLookRefused() {
    MachineClient<Long, String> wrong =
        member.client().machine(MachineType.of("tally", Long.class, String.class));
    long before = sum();

    assertThat(failed(wrong.submit(1L), OutcomeUnknownException.class, "bad-result"))
        .hasMessageStartingWith("the command was applied");
    refused(wrong.query(0L), "bad-result");

    assertThat(sum()).isEqualTo(before + 1);
  }

  @ParameterizedTest
  @EnumSource
  void decodesAResultAsTheClassThatItsCommandDeclares(Way way) {
    MachineClient<Shelf.Call, Object> shelf = client(way).machine(Shelf.TYPE);

    Shelf.Receipt receipt = await(shelf.submitTyped(new Shelf.Store("a", "four")));
    Long length = await(shelf.queryTyped(new Shelf.Length("a")));

    assertThat(receipt).isEqualTo(new Shelf.Receipt("a", 4));
    assertThat(length).isEqualTo(4L);
    assertThat(await(shelf.submitTyped(new Shelf.Remove("a")))).isNull();
  }

  @Test
  void sendsNoTypedCommandOfAnotherMachineOrWithAGenericResult() {
    BalsaClient client = through((call, send) -> Future.failedFuture("sent " + call));

    assertThat(refused(client.machine(Stock.TYPE).submitTyped(new Shelf.Remove("a")), "invalid"))
        .hasMessage(
            "command: found a io.balsa.kit.Shelf$Remove, but machine stock takes a"
                + " io.balsa.examples.Stock$Command");
    assertThat(refused(client.machine(Shelf.TYPE).queryTyped(new Shelf.Lines("a")), "invalid"))
        .hasMessageStartingWith("query: io.balsa.kit.Shelf$Lines declares Returns<java.util.List<");
    assertThat(refused(client.machine(Shelf.TYPE).submitTyped(null), "invalid"))
        .hasMessage("command: found null, expected a Call");
  }

  @Test
  void aFakeOfSubmitAndQueryAlsoAnswersTypedCalls() {
    MachineClient<Shelf.Call, Object> fake =
        new MachineClient<>() {
          @Override
          public Future<Object> submit(Shelf.Call command) {
            return Future.succeededFuture(1L);
          }

          @Override
          public Future<Object> query(Shelf.Call query) {
            return Future.succeededFuture(2L);
          }
        };

    assertThat(await(fake.submitTyped(new Shelf.Length("a")))).isEqualTo(1L);
    assertThat(await(fake.queryTyped(new Shelf.Length("a")))).isEqualTo(2L);
  }

  @ParameterizedTest
  @CsvSource({"space-exceeded", "disk-full"})
  void aFullStoreGetsCommandsWithoutASessionUntilItOpensOne(String kind) {
    AtomicBoolean isFull = new AtomicBoolean(true);
    List<Boolean> inSession = new CopyOnWriteArrayList<>();
    InternalClient client =
        (InternalClient)
            through(
                (call, send) -> {
                  if (call.kind() == RequestKind.COMMAND) {
                    inSession.add(call.once() != null);
                  }
                  return call.kind() == RequestKind.LEASE_GRANT && isFull.get()
                      ? full(kind)
                      : send.get();
                });
    long before = sum();

    assertThat(await(client.machine(Tally.TYPE).submit(1L))).isEqualTo(before + 1);
    refused(client.inSessions(30).put("k", "v"), kind);
    isFull.set(false);
    assertThat(await(client.machine(Tally.TYPE).submit(1L))).isEqualTo(before + 2);

    assertThat(inSession).containsExactly(false, true);
  }

  @Test
  void aCommandWithoutASessionIsNotRepeatedAfterAnUnknownOutcome() {
    BalsaClient client =
        through(
            (call, send) ->
                call.kind() == RequestKind.LEASE_GRANT
                    ? full("space-exceeded")
                    : send.get().compose(applied -> lost()));
    long before = sum();

    failed(client.machine(Tally.TYPE).submit(1L), OutcomeUnknownException.class, "timeout");

    assertThat(sum()).isEqualTo(before + 1);
  }

  @Test
  void aCommandThatIsRefusedForSpaceInItsSessionIsNotSentWithoutOne() {
    BalsaClient client =
        through((call, send) -> call.once() == null ? send.get() : full("space-exceeded"));

    refused(client.machine(Tally.TYPE).submit(1L), "space-exceeded");
  }

  @Test
  void aNewClientFreesAQuotaThatAMachineHasFilled() {
    TestMember full =
        TestMember.start(
            vertx,
            TestMember.small(directory.resolve("full"))
                .setEventBus("off")
                .setQuotaBackendBytes(1 << 20)
                .addMachine(new Shelf()));
    MachineClient<Shelf.Call, Object> filler = full.client().machine(Shelf.TYPE);
    int stored = 0;
    for (int length = 1 << 16; length > 0; length /= 4) {
      while (await(
              filler
                  .submitTyped(new Shelf.Store("k" + stored, "x".repeat(length)))
                  .otherwiseEmpty())
          != null) {
        stored++;
      }
    }
    BalsaClient client = http(full.url(), new BalsaClientOptions());
    refused(client.lease(30), "space-exceeded");

    await(client.machine(Shelf.TYPE).submitTyped(new Shelf.Remove("k0")));

    await(client.lease(30));
    await(client.close());
    full.stop();
  }

  @Test
  void rxJavaHasTheTypedCalls() {
    io.balsa.rxjava3.client.MachineClient<Shelf.Call, Object> shelf =
        io.balsa.rxjava3.client.BalsaClient.newInstance(member.client()).machine(Shelf.TYPE);

    assertThat(shelf.submitTyped(new Shelf.Store("rx", "ab")).blockingGet().length()).isEqualTo(2);
    assertThat(shelf.queryTyped(new Shelf.Length("rx")).blockingGet()).isEqualTo(2L);
    assertThat(shelf.submitTyped(new Shelf.Remove("rx")).isEmpty().blockingGet()).isTrue();
  }

  @Test
  void rxJavaHasTheSameCalls() {
    io.balsa.rxjava3.client.MachineClient<Long, Long> tally =
        io.balsa.rxjava3.client.BalsaClient.newInstance(member.client()).machine(Tally.TYPE);
    long before = tally.query(0L).blockingGet();

    assertThat(tally.submit(2L).blockingGet()).isEqualTo(before + 2);
  }

  @Test
  void listsMachinesOnEveryLinkAndRemovesThemOnAllButTheEventBus() {
    await(member.client().machine(REMOVED.type()).submit(new byte[1]));
    for (Way way : Way.values()) {
      assertThat(await(client(way).admin().machines()))
          .hasSize(7)
          .contains(new MachineInfo("removed", 1, List.of(1), List.of()));
    }
    refused(client(Way.EVENT_BUS).admin().removeMachine("removed"), "not-on-event-bus");
    for (Way way : List.of(Way.HTTP, Way.IN_PROCESS)) {
      refused(client(way).admin().removeMachine("x"), "machine-not-found");
      refused(client(way).admin().removeMachine(""), "invalid");
    }

    assertThat(await(client(Way.HTTP).admin().removeMachine("removed")).deleted()).isPositive();

    assertThat(await(member.client().get(REMOVED.type().keyPrefix() + "last"))).isNull();
  }

  @Test
  void aUserNeedsReadAccessToQueryWriteAccessToSubmitAndRootToRemove() {
    TestMember guarded =
        TestMember.start(
            vertx,
            TestMember.small(directory.resolve("users"))
                .setEventBus("off")
                .addMachine(new Tally()));
    TestUsers users = new TestUsers(guarded.url()).enable();
    String root = users.token("root");
    // From balsa/machine/tally/ up to balsa/machine/tally0.
    String grant =
        "{'name':'r','perm':{'permType':'%s','key':'YmFsc2EvbWFjaGluZS90YWxseS8=',"
            + "'range_end':'YmFsc2EvbWFjaGluZS90YWxseTA='}}";
    BalsaClient client =
        http(guarded.url(), new BalsaClientOptions().setUser("u").setPassword("upw"));
    MachineClient<Long, Long> tally = client.machine(Tally.TYPE);

    refused(
        http(guarded.url(), new BalsaClientOptions()).machine(Tally.TYPE).submit(1L),
        "no-credentials");
    refused(tally.query(0L), "permission-denied");
    users.post(root, "auth/role/grant", grant.formatted("READ"));
    assertThat(await(tally.query(0L))).isZero();
    refused(tally.submit(1L), "permission-denied");
    users.post(root, "auth/role/grant", grant.formatted("READWRITE"));
    assertThat(await(tally.submit(1L))).isEqualTo(1);
    refused(client.put(Tally.TYPE.keyPrefix() + "sum", "9"), "permission-denied");
    refused(client.admin().removeMachine("tally"), "permission-denied");

    await(client.close());
    guarded.stop();
  }

  // ---- A link that a test can tamper with

  private record Call(RequestKind kind, OnceKey once) {}

  private static Future<JsonObject> lost() {
    return Future.failedFuture(new OutcomeUnknownException(504, "timeout", "no response in time"));
  }

  private static Future<JsonObject> full(String kind) {
    return Future.failedFuture(new RefusedException(507, kind, "full"));
  }

  /** A client that notes the session of each write. */
  private BalsaClient recording(List<String> sessions) {
    return through(
        (call, send) -> {
          if (call.once() != null) {
            sessions.add(call.once().session());
          }
          return send.get();
        });
  }

  private BalsaClient through(
      BiFunction<Call, Supplier<Future<JsonObject>>, Future<JsonObject>> relay) {
    Link link = new MemberLinks(member).link();
    return kept(
        InternalClient.over(
            vertx,
            new Link() {
              @Override
              public long timeoutMillis() {
                return link.timeoutMillis();
              }

              @Override
              public <T> Future<T> send(LinkCall<T> call) {
                LinkCall<JsonObject> document =
                    LinkCalls.document(call.kind(), call.remote().document().get(), call.effect())
                        .once(call.once());
                return relay
                    .apply(new Call(call.kind(), call.once()), () -> link.send(document))
                    .map(call.remote().result());
              }

              @Override
              public Future<OpenWatch> watch(WatchOptions options, WatchSink sink) {
                return link.watch(options, sink);
              }

              @Override
              public Future<Void> close() {
                return link.close();
              }
            }));
  }
}
