/**
 * Serves the application's state machines. Only the leader runs a command. The log carries the
 * command's outcome, which consists of its result and its writes.
 *
 * <ol>
 *   <li>The client's member numbers the command like a proposal, and sends it to the leader of one
 *       term. Each machine has its own sequences of numbers, so a slow machine delays nothing else.
 *   <li>The leader's {@code CommandPipeline} runs the command against the store plus the writes
 *       that are still in flight, and proposes the outcome. It accepts each number at most once,
 *       preserves the order of each sequence, and refuses commands that it cannot run in time.
 *   <li>Every member applies the outcome. If the preceding outcome did not take effect, the outcome
 *       is void, and the leader runs the command again.
 *   <li>The client's member replies once it has applied the outcome. If it first applies one of its
 *       own later commands, or an entry of a later term, it sends the command again.
 * </ol>
 *
 * <p>Start with {@link io.balsa.engine.replica.machine.MachineHandler}.
 */
package io.balsa.engine.replica.machine;
