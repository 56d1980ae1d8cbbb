/**
 * A stress test of the threaded code in {@code io.balsa.jdk}, which the simulator cannot run.
 *
 * <p>{@code ThreadStressTest} starts {@code StressRun} in a JVM of its own, on JDK 25 if there is
 * one. Many {@code Worker} threads there perform random {@code Operations} on a few shared clients
 * and sessions of a real member. Meanwhile, other threads interrupt the workers, revoke leases and
 * close the clients. The run checks four properties:
 *
 * <ul>
 *   <li>No two holders overlap, unless a lease was revoked ({@code Holders}).
 *   <li>No call hangs ({@code Worker}).
 *   <li>No interrupt is lost, and no thread is interrupted without a cause ({@code Worker} and
 *       {@code WatchedRoutine}).
 *   <li>A close leaves no work, subscription, queue key or thread behind ({@code Client} and {@code
 *       StressRun}).
 * </ul>
 *
 * <p>The seed fixes the choices of each thread, but not how the threads interleave. A failure may
 * therefore take several runs to repeat. Start reading at {@code StressRun}.
 */
package io.balsa.stress;
