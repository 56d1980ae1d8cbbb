/**
 * Balsa for applications without Vert.x: every type in this API is from the JDK or from Balsa.
 * Start with {@link io.balsa.jdk.BalsaMember#start()} to embed a member, or with {@link
 * io.balsa.jdk.BalsaStore#connect(String...)} to use a cluster that runs elsewhere, and close the
 * result. This package is a thin layer over the Vert.x client, and runs a private Vert.x instance.
 *
 * <p><b>Blocking calls</b> park their thread, so they suit virtual threads. They throw {@link
 * java.lang.IllegalStateException} on an event loop of Vert.x, Netty or Reactor. Each has a twin
 * whose name ends in {@code Async}, which never blocks and returns a {@link
 * java.util.concurrent.CompletionStage}. Stages complete and listeners run on threads that may
 * block, never on an event loop.
 *
 * <p><b>Failures</b> are unchecked and carry the caller's stack trace. {@link
 * io.balsa.client.RefusedException} means that the call had no effect, and {@link
 * io.balsa.client.OutcomeUnknownException} that a write may have been applied, or may still be.
 *
 * <p><b>Interrupts.</b> A method that waits for another holder declares {@link
 * java.lang.InterruptedException}. Any other call throws one of the two exceptions above with the
 * kind {@code interrupted}, and keeps the thread's interrupt status. Calls that release something,
 * and {@link io.balsa.jdk.FencedLock#lock()}, are not interruptible. A lease, watch or lock that
 * arrives after its call was interrupted, or after its stage was cancelled, is released.
 *
 * <p>Text is stored as UTF-8. Arrays are copied. Null is never a valid argument. All objects are
 * thread-safe, except for {@link io.balsa.jdk.Txn} and the settings.
 */
package io.balsa.jdk;
