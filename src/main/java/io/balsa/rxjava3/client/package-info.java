/**
 * The RxJava 3 client API. Start with {@code BalsaClient}.
 *
 * <p>Every type but {@link io.balsa.rxjava3.client.LazyStreams} is generated from the interface of
 * the same name in {@link io.balsa.client}, and so is its documentation. Where that speaks of a
 * future, read the method's {@code Single} or {@code Completable}.
 *
 * <h2>Lazy and eager methods</h2>
 *
 * <p>Use the methods with the prefix {@code rx}, such as {@code rxPut}, which make one call for
 * each subscription. The method without the prefix is eager: {@code put} sends its request at once,
 * even if nobody subscribes. {@code retry} does not repeat that request, and a disposal does not
 * cancel it.
 *
 * <p>{@code rxWatchEvents}, {@code rxScan} and {@code rxMirror} open a new stream for each
 * subscription, and close it at the disposal. A stream object, such as the result of {@code
 * observe}, can be subscribed to once, and a second subscription fails as {@code stream-closed}. To
 * retry such a stream, create it inside {@code Flowable.defer}.
 *
 * <h2>Disposal</h2>
 *
 * <p>Disposing the subscription of an {@code rx} method before its result cancels the call:
 *
 * <ul>
 *   <li>A waiting {@code rxLock} leaves the queue. A lock, lease or watch that arrives nevertheless
 *       is released.
 *   <li>Scoped work, such as that of {@code rxWithLock}, does not begin. Work that has already
 *       begun keeps its lock until it ends.
 *   <li>A write that was already sent may still be applied, so repeat it only if writing twice is
 *       harmless.
 * </ul>
 *
 * <p>An emitted result belongs to the subscriber: a later disposal does not release a lock.
 *
 * <h2>Locks and timeouts</h2>
 *
 * <p>Limit the wait for a lock only with {@link io.balsa.client.LockOptions#setWaitMillis}. The
 * operator {@code timeout} can drop a lock that has just been granted, and nobody can then unlock
 * it.
 *
 * <p>Balsa releases the lock of scoped work when the work's chain ends. Operators such as {@code
 * takeUntil} and {@code timeout} end the chain while a step, such as a JDBC call, still runs, so
 * the next holder overlaps with that step. Check {@code isCancelled()} between the steps instead,
 * and give each step its own limit, such as a query timeout.
 */
package io.balsa.rxjava3.client;
