/**
 * What a job stores, and what follows from it. The clients of a job agree through four kinds of
 * keys below {@code balsa/job/NAME/}: those of its lock, {@code done}, {@code record}, and {@code
 * control}, which an operator changes with a {@code JobAction}. Clients of 0.5.0 know only the
 * first two, so {@code done} alone says whether a period is done.
 *
 * <p>Start with {@link io.balsa.client.job.JobPlanner}, which decides from a {@code JobState} and a
 * {@code Timetable} whether a run is due. {@code JobReport} tells people what a state means. Only
 * {@code JobKeys} sends requests; {@code client.scope} takes the lock and runs the work. All times
 * are milliseconds since the epoch.
 */
package io.balsa.client.job;
