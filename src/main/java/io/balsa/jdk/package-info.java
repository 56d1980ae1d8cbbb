/**
 * The API for applications that do not use Vert.x; it exposes only JDK and Balsa types. Start with
 * {@link io.balsa.jdk.BalsaMember#start()} to embed a member, or with {@link
 * io.balsa.jdk.BalsaStore#connect(String...)} to connect to a cluster, and close the result. This
 * package wraps the Vert.x client, and runs a private Vert.x instance.
 *
 * <p>Unless stated otherwise, arguments must not be null, and results and record components are
 * never null. Text is stored as UTF-8. Arrays are copied. All objects are thread-safe, except for
 * {@link io.balsa.jdk.Txn}, the settings and the stream of a backup.
 *
 * <h2>Threads</h2>
 *
 * <p>Blocking methods park their thread, so they suit virtual threads. They throw {@link
 * java.lang.IllegalStateException} on an event loop of Vert.x, Quarkus, Netty or Reactor.
 *
 * <p>Their asynchronous variants, whose names end in {@code Async}, return a {@link
 * java.util.concurrent.CompletionStage}. Stages complete and listeners run on Balsa's daemon
 * threads, never on an event loop. Callbacks may block: the client adds threads for them, up to
 * 4,096. These threads inherit no thread-local values.
 *
 * <p>{@code lost()}, {@code cancelled()} and {@code ended()} may be called in a loop. Each call
 * returns a new stage, which retains no memory until it gets a callback. A callback is kept until
 * the event happens, so add it only once. {@code toCompletableFuture()} keeps about 30 bytes until
 * then. To poll, use {@code isHeld()}, {@code isCancelled()} or {@code isEnded()}.
 *
 * <p>Inside a machine's command or query, both variants fail with {@code IllegalStateException}.
 *
 * <h2>Failures</h2>
 *
 * <p>Any method that sends a request may throw one of two unchecked exceptions, whose kind is one
 * of the {@link io.balsa.client.ErrorKinds}:
 *
 * <ul>
 *   <li>{@link io.balsa.client.RefusedException}: the call had no effect. "Refused as {@code
 *       conflict}" means this exception with that kind. A key, name or count outside its limits is
 *       refused too.
 *   <li>{@link io.balsa.client.OutcomeUnknownException}: the write may have been applied, or may
 *       still be.
 * </ul>
 *
 * <p>A stage completes exceptionally with the exception that the blocking method would throw. A
 * {@code NullPointerException}, or an {@code IllegalArgumentException} for a TTL, may be thrown
 * directly instead. Exceptions carry the caller's stack trace, unless the call was made on an event
 * loop.
 *
 * <p>Deadlines and TTLs do not depend on Balsa's event loops. If one stalls, a call fails as {@code
 * timeout} within about two seconds of its deadline, and a hold is lost on time. A member or client
 * that loses a task or a thread of its own to an {@link java.lang.Error} closes itself, and its
 * calls fail as {@code client-closed} with the reason. An error of the application's work does not
 * count.
 *
 * <h2>Batching and failover</h2>
 *
 * <p>A remote client may combine concurrent key operations, commands and queries into one request.
 * It never waits to fill a batch, and each call keeps its own outcome and deadline. A client that
 * writes a lot moves to the leader, if that is one of its endpoints.
 *
 * <p>If a member fails, calls are retried on another endpoint whenever that is safe. Watches,
 * mirrors, waiting calls and lease renewals resume there, without gaps or duplicates. The client
 * replaces a connection that has gone silent. With a single endpoint, it also replaces the
 * connection to a member that has no leader. It therefore fails over behind a load balancer too,
 * and with one host name for several addresses.
 *
 * <h2>Interrupts and cancellation</h2>
 *
 * <p>A method that declares {@link java.lang.InterruptedException} leaves the wait queue before it
 * throws. Other calls fail with the kind {@code interrupted}, and keep the thread's interrupt
 * status. {@code lock()}, {@code tryLock()}, {@code tryAcquire()}, {@code unlock()}, {@code
 * runIfDue} and {@code close()} are not interruptible.
 *
 * <p>Cancelling a stage gives up its place in a wait queue, but does not undo a write. A call that
 * returns a hold, lease, session or subscription is also withdrawn by {@code orTimeout}, by a
 * {@code get} that times out or is interrupted, and by giving up on a derived stage. A result that
 * arrives after that is released.
 *
 * <p>Kotlin's {@code await()} can drop such a result if its coroutine is cancelled just as the
 * stage completes. For a lock, use {@link io.balsa.jdk.FencedLock#callAsync}, which cannot leak it.
 *
 * <h2>Servlet containers</h2>
 *
 * <p>Close the store in {@code destroy}. With {@code balsa-shaded}, nothing then retains the
 * application's class loader: a Netty thread ends a second later, and a cleaner thread when the
 * loader is collected. To that end, the shaded jar disables the JFR events of its own Netty, unless
 * the system property {@code io.balsa.shaded.io.netty.jfr.enabled} is set.
 */
package io.balsa.jdk;
