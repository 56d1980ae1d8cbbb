/**
 * Tracks the locks that the application holds, and implements scoped calls, which acquire a lock,
 * run the application's work and release the lock. These are {@code withLock}, {@code
 * whileLeading}, {@code whileOwning} and periodic jobs. State is confined to the client's scheduler
 * unless a class says otherwise; the work runs on the scheduler of its caller.
 *
 * <p>Start with {@link io.balsa.client.scope.HoldState}, which makes all decisions about a held
 * lock. An {@link io.balsa.client.scope.Acquisition} keeps that state, and every API reports its
 * events there. {@link io.balsa.client.scope.Scopes} begins the calls. A {@code HeldScope} runs the
 * work once, and a {@code RoutineLoop} repeats runs until it is closed. A {@code JobRoutine}
 * decides when to check a job, a {@code JobRunner} takes the job's lock, and a {@code JobExecution}
 * performs and records the run. A {@code PartitionRoutine} has one loop for each partition of an
 * instance's share, and gives that share up while all its work fails. {@link
 * io.balsa.client.scope.ScopedCalls} makes a close or an undeployment wait for the work, and {@link
 * io.balsa.client.scope.Shutdown} defines the order and the deadline of a shutdown.
 */
package io.balsa.client.scope;
