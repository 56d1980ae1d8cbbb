package io.balsa.jdk;

import static io.balsa.jdk.Stores.done;
import static io.balsa.jdk.Stores.failure;
import static io.balsa.kit.Await.await;
import static io.balsa.kit.Await.never;
import static io.balsa.kit.Await.until;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.balsa.Balsa;
import io.balsa.client.BalsaException;
import io.balsa.client.ErrorKinds;
import io.balsa.client.OutcomeUnknownException;
import io.balsa.client.RefusedException;
import io.balsa.engine.DiskInput;
import io.balsa.engine.RaftInput;
import io.balsa.engine.ReplicaInput;
import io.balsa.engine.request.Request;
import io.balsa.kit.Await;
import io.balsa.kit.LogLines;
import io.balsa.kit.TempVertx;
import io.balsa.machine.Codec;
import io.balsa.machine.Machine;
import io.balsa.machine.MachineType;
import io.balsa.machine.State;
import io.balsa.watchdog.HeapMonitor;
import io.vertx.core.Context;
import io.vertx.core.Promise;
import io.vertx.core.Vertx;
import io.vertx.core.internal.ContextInternal;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests members and clients whose event loops throw errors, lose messages, stall or die. */
@Tag("extended")
class LostTaskTest {
  @TempDir Path directory;
  @TempVertx private Vertx application;
  private MemberSettings settings;
  private BalsaMember member;

  private void start(MemberSettings chosen) {
    settings = chosen;
    member = BalsaMember.start(settings);
    member.put("acknowledged", "yes");
  }

  @AfterEach
  void close() {
    if (member != null) {
      member.close();
    }
  }

  /**
   * Finds the context of the verticle whose address has this suffix. The verticle must receive a
   * message soon.
   */
  private static CompletableFuture<Context> contextOf(Vertx vertx, String address) {
    CompletableFuture<Context> found = new CompletableFuture<>();
    vertx
        .eventBus()
        .addInboundInterceptor(
            delivery -> {
              if (delivery.message().address().endsWith(address)) {
                found.complete(Vertx.currentContext());
              }
              delivery.next();
            });
    return found;
  }

  private Context raftContext() {
    CompletableFuture<Context> found = contextOf(member.loop().vertx(), ".raft");
    member.put("k", "v");
    return done(found);
  }

  /** Drops the first matching message, and then completes the returned future. */
  private CompletableFuture<Void> drop(Predicate<Object> which) {
    CompletableFuture<Void> dropped = new CompletableFuture<>();
    member
        .loop()
        .vertx()
        .eventBus()
        .addInboundInterceptor(
            delivery -> {
              if (!which.test(delivery.body()) || !dropped.complete(null)) {
                delivery.next();
              }
            });
    return dropped;
  }

  private static void throwOn(Context context, Error error) {
    context.runOnContext(
        none -> {
          throw error;
        });
  }

  @SuppressWarnings("FutureReturnValueIgnored") // The test awaits the effect.
  private static void endLoopOf(Context context) {
    ((ContextInternal) context).nettyEventLoop().shutdownGracefully(0, 0, TimeUnit.SECONDS);
  }

  /** Causes a harmless OutOfMemoryError that looks like a full heap. */
  private static void shortenHeap() {
    int before = HeapMonitor.poll();
    assertThatThrownBy(() -> assertThat(new long[Integer.MAX_VALUE - 8]).isNull())
        .isInstanceOf(OutOfMemoryError.class);
    assertThat(HeapMonitor.poll()).isGreaterThan(before);
  }

  private void assertServes() {
    never("it ends", Duration.ofMillis(600), () -> member.ended().toCompletableFuture().isDone());
    member.put("k", "v");
  }

  private void assertEndedFor(String reason) {
    assertThat(failure(member.ended())).hasMessageContaining(reason);
    assertThatThrownBy(() -> member.get("k"))
        .isInstanceOf(RefusedException.class)
        .hasMessageContaining(reason);
    member.close();
    member = BalsaMember.start(settings); // On the same ports and directory.
    assertThat(member.get("acknowledged")).isPresent();
  }

  @Test
  void aMemberThatLosesATaskEndsWithItsHolds() {
    start(Stores.settings(directory));
    Hold hold = done(member.lock("job").lockAsync());

    throwOn(raftContext(), new NoClassDefFoundError("planted"));

    assertThat(done(hold.lost())).hasMessageContaining("planted");
    assertEndedFor("planted");
  }

  @Test
  void aMemberWhoseEventLoopDiesEndsAndGivesBackItsDirectoryAndPorts() {
    start(Stores.settings(directory));
    Hold hold = done(member.lock("job").lockAsync());
    CompletionStage<Hold> waiter = member.lock("job").lockAsync();

    endLoopOf(raftContext());

    assertThat(failure(waiter)).isInstanceOf(BalsaException.class);
    assertThat(hold.isHeld()).isFalse();
    assertThat(failure(member.ended())).isNotNull();
    assertEndedFor("event");
  }

  @Test
  void aMemberWhoseCallersLoopDiesEndsToo() {
    start(Stores.settings(directory).managed());
    CompletableFuture<Context> context = new CompletableFuture<>();
    member.loop().run(() -> context.complete(Vertx.currentContext()));

    endLoopOf(done(context));

    assertEndedFor("an event loop has died");
  }

  @Test
  void aBatchForTheDiskThatIsLostToAFullHeapIsNeverSkipped() {
    start(Stores.settings(directory));
    CompletableFuture<Void> dropped = drop(DiskInput.Append.class::isInstance);
    CompletionStage<Long> lost = member.putAsync("lost", "v");
    done(dropped);
    shortenHeap();

    CompletionStage<Long> next = member.putAsync("next", "v");

    assertThat(failure(lost)).isInstanceOf(OutcomeUnknownException.class);
    assertThat(failure(next)).isInstanceOf(BalsaException.class);
    assertEndedFor("lost a message");
  }

  @Test
  void aStalledLoopIsNoEvidenceOfALostMessage() {
    start(Stores.settings(directory));
    Semaphore resume = new Semaphore(0);
    CompletableFuture<Context> disk = contextOf(member.loop().vertx(), ".disk");
    member.put("k", "v");
    shortenHeap();
    Context diskContext = done(disk);
    try {
      CompletableFuture<Void> sent = new CompletableFuture<>();
      member
          .loop()
          .vertx()
          .eventBus()
          .addOutboundInterceptor(
              delivery -> {
                // Stall just before a batch is delivered. An earlier stall could hold up an unseen
                // batch with only the commit index, and no further batch would be sent.
                if (delivery.body() instanceof DiskInput.Append && sent.complete(null)) {
                  diskContext.runOnContext(none -> resume.acquireUninterruptibly());
                }
                delivery.next();
              });
      member.putAsync("queued", "v");
      done(sent);
      shortenHeap();

      CompletableFuture<Void> ended = member.ended().toCompletableFuture();
      never("it ends", Duration.ofSeconds(8), ended::isDone);
    } finally {
      resume.release();
    }
    assertServes();
  }

  @Test
  void anOldShortageDoesNotTurnAHeldMessageIntoALostOne() {
    start(Stores.settings(directory));
    shortenHeap();
    // Drop only a proposal: without the last put's Applied input, the member could not continue.
    CompletableFuture<Void> dropped = drop(RaftInput.Propose.class::isInstance);
    member.putAsync("held", "v");
    done(dropped);

    member.put("next", "v");

    assertServes();
  }

  @Test
  void whatWorkOrACodecThrowsGoesBackToTheApplication() {
    OutOfMemoryError error = new OutOfMemoryError("the application's");
    start(Stores.settings(directory).addMachine(new Slow()));
    Codec greedy =
        new Codec() {
          @Override
          public byte[] encode(Object value) {
            return Codec.json().encode(value);
          }

          @Override
          public <T> T decode(byte[] bytes, Class<T> type) {
            throw error;
          }
        };
    Work<JobRun, RuntimeException> work =
        run -> {
          throw error;
        };

    assertThatThrownBy(() -> member.job("j", Duration.ofDays(1)).runIfDue(work)).isSameAs(error);
    assertThatThrownBy(
            () ->
                member
                    .machine(new MachineType<>("slow", String.class, String.class, greedy))
                    .submit("now"))
        .hasMessageContaining("the application's");

    assertServes();
  }

  private static final class Slow implements Machine<String, String> {
    static final MachineType<String, String> TYPE =
        MachineType.of("slow", String.class, String.class);

    @Override
    public MachineType<String, String> type() {
      return TYPE;
    }

    @Override
    public String apply(String command, State state) {
      return command;
    }
  }

  @Test
  void neitherAStallNorAShortageCutsADeadlineThatIsLaterThanTheRequestTimeout() {
    start(Stores.settings(directory).addMachine(new Slow()));
    member.machine(Slow.TYPE).submit("warm");
    Semaphore resume = new Semaphore(0);
    ClientSettings remote =
        new ClientSettings().endpoints(Stores.url(member)).requestTimeout(Duration.ofSeconds(2));
    try (BalsaStore client = BalsaStore.connect(remote)) {
      until("it is connected", () -> done(client.getAsync("k").handle((any, no) -> no == null)));
      BalsaStore session = client.exactlyOnce(Duration.ofSeconds(60));
      Routine routine = client.election("e").whileLeading("me", Scope::awaitCancellation);
      until("it leads", () -> client.election("e").leader().isPresent());
      client.loop().run(resume::acquireUninterruptibly);
      List<CompletionStage<?>> patient;
      try {
        patient =
            List.of(
                client.machine(Slow.TYPE).submitAsync("later"),
                session.putAsync("k", "v"),
                session.counter("c").incrementAsync(),
                session.latch("l").trySetAsync(1),
                routine.closeAsync());
        shortenHeap();

        assertThat(failure(client.getAsync("k"))).isInstanceOf(RefusedException.class);
      } finally {
        resume.release();
      }
      patient.forEach(Stores::done);
    }
  }

  @Test
  void aShortageDoesNotCutAListWhosePagesKeepComing() {
    start(Stores.settings(directory));
    ClientSettings remote =
        new ClientSettings().endpoints(Stores.url(member)).requestTimeout(Duration.ofSeconds(1));
    try (BalsaStore client = BalsaStore.connect(remote)) {
      Loop loop = client.loop();
      CompletionStage<Void> paging =
          loop.readPages(
                  progress -> {
                    loop.vertx().setPeriodic(100, page -> progress.run());
                    return loop.vertx().timer(4_000);
                  })
              .stage();
      CompletionStage<Void> lost = loop.readPages(any -> Promise.<Void>promise().future()).stage();

      shortenHeap();

      assertThat(failure(lost)).hasMessageContaining("the heap was full");
      done(paging);
    }
  }

  @Test
  void aLeaderThatTheWatchdogCancelsIsNotLoggedAsFailed() {
    start(Stores.settings(directory));
    Semaphore resume = new Semaphore(0);
    Semaphore runs = new Semaphore(0);
    Semaphore stops = new Semaphore(0);
    try (BalsaStore client = BalsaStore.connect(Stores.url(member));
        LogLines log = LogLines.warningsOf("io.balsa.client.scope")) {
      Work<Scope, InterruptedException> work =
          scope -> {
            runs.release();
            try {
              new Semaphore(0).acquire();
            } finally {
              stops.release();
            }
          };
      client.election("e", Duration.ofSeconds(2)).whileLeading("me", work);
      until("it leads", runs::tryAcquire);
      client.loop().run(resume::acquireUninterruptibly);
      try {
        until("it is interrupted", stops::tryAcquire);
      } finally {
        resume.release();
      }

      until("it leads again", runs::tryAcquire);

      assertThat(log.find("WARN", "work failed")).isEmpty();
    }
  }

  @Test
  void aManagedMemberAnswersTheCallsOfItsFailedReplicaAndRestartsFromItsDisk() {
    start(Stores.settings(directory).managed());
    Hold hold = Stores.untilClose(done(member.lock("job").lockAsync()));
    BlockingQueue<Event> events = new LinkedBlockingQueue<>();
    member.watch(Watch.key("later"), events::add);
    Context raft = raftContext();
    CompletableFuture<Void> dropped =
        drop(
            body ->
                body instanceof ReplicaInput.Calls calls
                    && calls.calls().stream()
                        .anyMatch(call -> call.request() instanceof Request.Write));
    CompletionStage<Long> inside = member.putAsync("inside", "v");
    done(dropped);

    throwOn(raft, new OutOfMemoryError("planted"));

    assertThat(failure(inside))
        .isInstanceOf(OutcomeUnknownException.class)
        .hasMessageContaining("planted");
    member.put("later", "v");
    until("the watch has resumed", () -> !events.isEmpty());
    assertThat(member.get("acknowledged")).isPresent();
    assertThat(hold.isHeld()).isTrue();
    assertThat(member.ended().toCompletableFuture()).isNotDone();
  }

  @Test
  void deadlinesAndHoldsNeedNoEventLoop() {
    start(Stores.settings(directory));
    Semaphore resume = new Semaphore(0);
    ClientSettings remote =
        new ClientSettings().endpoints(Stores.url(member)).requestTimeout(Duration.ofSeconds(2));
    try (BalsaStore client = BalsaStore.connect(remote)) {
      until("it is connected", () -> done(client.getAsync("k").handle((any, no) -> no == null)));
      Duration ttl = Duration.ofSeconds(3);
      CompletableFuture<Scope> scope = new CompletableFuture<>();
      client
          .election("leader", ttl)
          .whileLeading(
              "me",
              leading -> {
                scope.complete(leading);
                leading.awaitCancellation();
              });
      Hold hold = done(client.lock("job", ttl).lockAsync());
      Lease lease = client.lease(ttl);
      done(scope);
      client.loop().run(resume::acquireUninterruptibly);
      try {
        CompletionStage<?> read = client.getAsync("k");

        assertThatThrownBy(() -> client.put("k", "v"))
            .isInstanceOf(OutcomeUnknownException.class)
            .hasMessageContaining("an event loop does not respond");
        assertThat(failure(read)).isInstanceOf(RefusedException.class);
        assertThat(done(hold.lost()).kind()).isEqualTo(ErrorKinds.LEASE_LOST);
        assertThat(done(lease.lost()).kind()).isEqualTo(ErrorKinds.LEASE_LOST);
        done(done(scope).cancelled());
        assertThat(hold.isHeld()).isFalse();
      } finally {
        resume.release();
      }
      assertThat(client.get("acknowledged")).as("a stall ends no client").isPresent();
    }
  }

  @Test
  void aRemoteClientThatLosesATaskClosesItselfAndSaysWhy() {
    start(Stores.settings(directory));
    try (BalsaStore client = BalsaStore.connect(Stores.url(member))) {
      Hold hold = done(client.lock("job").lockAsync());
      Subscription watch = client.watch(Watch.key("k"), event -> {});

      client
          .loop()
          .run(
              () -> {
                throw new OutOfMemoryError("planted");
              });

      assertThat(done(hold.lost())).hasMessageContaining("planted");
      assertThat(failure(watch.ended())).hasMessageContaining("planted");
      assertThatThrownBy(() -> client.get("k")).hasMessageContaining("planted");
    }
  }

  @Test
  void onTheApplicationsVertxOnlyItsOwnErrorsEndAMemberAndTheHandlerSeesAll() {
    BlockingQueue<Throwable> seen = new LinkedBlockingQueue<>();
    application.exceptionHandler(seen::add);
    Balsa balsa = await(Balsa.start(application, Stores.settings(directory).options()));
    CompletableFuture<Context> raft = contextOf(application, ".raft");
    throwOn(application.getOrCreateContext(), new OutOfMemoryError("foreign"));
    until(() -> !seen.isEmpty());
    await(balsa.client().put("k", "v"));

    throwOn(done(raft), new InternalError("planted"));

    assertThat(Await.failure(balsa.ended())).hasMessage("planted");
    assertThat(Await.failure(balsa.client().get("k"))).hasMessageContaining("planted");
    until(() -> seen.size() > 1);
    assertThat(seen).extracting(Throwable::getMessage).containsExactly("foreign", "planted");
    await(balsa.stop());
  }
}
