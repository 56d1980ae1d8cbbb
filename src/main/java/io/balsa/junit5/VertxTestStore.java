package io.balsa.junit5;

import io.balsa.client.BalsaClient;
import io.balsa.client.core.ClientContext;
import io.balsa.internals.Contexts;
import io.balsa.machine.Machine;
import io.balsa.teststore.ControlledStore;
import io.vertx.core.Context;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.Vertx;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import org.junit.jupiter.api.extension.ExtensionContext.Store;

/**
 * A store whose time and faults a test controls, for the Vert.x and RxJava clients. {@link
 * BalsaExtension} passes one to each test that has a parameter of this type, and closes it
 * afterwards. It opens no port. Its clock starts at 2000-01-01T00:00:00Z, so call {@link #jumpTo}
 * first to start at another date.
 *
 * <p>It follows the rules of {@link io.balsa.jdk.TestStore}, but never blocks: a future completes
 * on the caller's context when the store is idle, and fails where that class throws. Work is
 * recognized as the caller's own only while its function runs, and not in a later callback. The
 * handlers of streams are awaited only on event loops. This class is thread-safe.
 */
@SuppressWarnings("deprecation") // JUnit closes an AutoCloseable from 5.13 on only.
public final class VertxTestStore implements AutoCloseable, Store.CloseableResource {
  private static final Instant START = Instant.parse("2000-01-01T00:00:00Z");

  private final Vertx vertx;
  private final BalsaEndpoint member;
  private final ControlledStore store;
  private boolean isClosed; // Guarded by this.

  private VertxTestStore(Vertx vertx, BalsaEndpoint member, ControlledStore store) {
    this.vertx = vertx;
    this.member = member;
    this.store = store;
  }

  static VertxTestStore start(Vertx vertx, List<Machine<?, ?>> machines) {
    BalsaEndpoint member = BalsaEndpoint.startWithoutPorts(vertx, machines);
    try {
      return new VertxTestStore(
          vertx, member, BalsaEndpoint.await(ControlledStore.over(member.client(), START)));
    } catch (RuntimeException e) {
      member.close();
      throw e;
    }
  }

  /**
   * Connects a new instance of the application; see {@link io.balsa.jdk.TestStore#connect}. The
   * verticles of any Vert.x may use the client. For RxJava, wrap it with {@code
   * BalsaClient.newInstance}.
   *
   * @throws IllegalStateException if the store is closed
   */
  public BalsaClient connect(String name) {
    return store.connect(name, Contexts.create(vertx)).client();
  }

  /** Returns the store's clock in UTC, for application code that reads the time. */
  public Clock clock() {
    return store.clock();
  }

  /** Limits each wait for an idle store; see {@link io.balsa.jdk.TestStore#setWaitLimit}. */
  public void setWaitLimit(Duration limit) {
    store.setWaitLimit(limit);
  }

  /** Waits until the store is idle; see {@link io.balsa.jdk.TestStore#awaitIdle}. */
  public Future<Void> awaitIdle() {
    return onCaller(store.awaitIdle());
  }

  /** Lets the instances live through a time; see {@link io.balsa.jdk.TestStore#advance}. */
  public Future<Void> advance(Duration duration) {
    return onCaller(store.move(now -> now.plus(duration), /* isJump= */ false));
  }

  /** Works like {@link #advance}, up to the given time. */
  public Future<Void> advanceTo(Instant time) {
    return onCaller(store.move(_ -> time, /* isJump= */ false));
  }

  /** Skips a time, so that jobs miss periods; see {@link io.balsa.jdk.TestStore#jump}. */
  public Future<Void> jump(Duration duration) {
    return onCaller(store.move(now -> now.plus(duration), /* isJump= */ true));
  }

  /** Works like {@link #jump}, up to the given time. */
  public Future<Void> jumpTo(Instant time) {
    return onCaller(store.move(_ -> time, /* isJump= */ true));
  }

  /** Crashes an instance; see {@link io.balsa.jdk.TestStore#crash}. */
  public Future<Void> crash(BalsaClient instance) {
    return onCaller(store.crash(instance));
  }

  /** Takes an instance's locks without telling it; see {@link io.balsa.jdk.TestStore#pause}. */
  public Future<Void> pause(BalsaClient instance) {
    return onCaller(store.pause(instance));
  }

  /** Resumes a paused instance; see {@link io.balsa.jdk.TestStore#resume}. */
  public Future<Void> resume(BalsaClient instance) {
    return onCaller(store.resume(instance));
  }

  /** Takes the store's quorum away; see {@link io.balsa.jdk.TestStore#beginOutage}. */
  public Future<Void> beginOutage() {
    return onCaller(store.setOutage(true));
  }

  /** Ends the outage, and waits until the instances have recovered from it. */
  public Future<Void> endOutage() {
    return onCaller(store.setOutage(false));
  }

  private static Future<Void> onCaller(Future<Void> operation) {
    Promise<Void> done = ClientContext.promise();
    operation.onComplete(done);
    return done.future();
  }

  /**
   * Closes the store like {@link io.balsa.jdk.TestStore#close}. The extension calls this method,
   * which blocks.
   *
   * @throws IllegalStateException on an event loop, or if work has not ended within the wait limit
   */
  @Override
  public synchronized void close() {
    if (Context.isOnEventLoopThread()) {
      throw new IllegalStateException("closing a test store would block this event loop");
    }
    if (!isClosed) {
      isClosed = true;
      try (member) {
        BalsaEndpoint.await(store.close());
      }
    }
  }
}
