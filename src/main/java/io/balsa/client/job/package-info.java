/**
 * Defines the stored state of periodic jobs, and decides from that state when a job should run. The
 * clients of a job coordinate through these keys below {@code balsa/job/NAME/}:
 *
 * <ul>
 *   <li>The keys below {@code lock/} let only one client run the job at a time.
 *   <li>{@code done} holds the start of the last period for which a run has succeeded.
 *   <li>{@code record} holds the latest attempts and the missed periods.
 *   <li>{@code control} holds an operator's commands, and is changed by a {@code JobAction}.
 * </ul>
 *
 * <p>The key {@code done} alone decides whether a period is done. An operator may set that key by
 * hand, and a job that release 0.5.0 stored has no {@code record}.
 *
 * <p>Start with {@link io.balsa.client.job.JobPlanner}, which decides from a {@code JobState} and a
 * {@code Timetable} whether a run is due. {@code JobReport} describes the state to operators. Only
 * {@code JobKeys} sends requests; {@code client.scope} takes the lock and runs the work. All times
 * are milliseconds since the epoch.
 */
package io.balsa.client.job;
