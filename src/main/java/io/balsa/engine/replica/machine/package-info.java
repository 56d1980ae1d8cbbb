/**
 * Serves the application's machines. Only the leader runs a command; the log carries its outcome.
 *
 * <ol>
 *   <li>The client's member numbers the command like a proposal, and sends it to the leader of one
 *       term. Each machine has sequences of its own, so a slow one holds up nothing else.
 *   <li>That leader's {@code Pipeline} runs it on the store beneath the writes still in flight, and
 *       proposes the outcome. It takes a number at most once, and keeps the order of each sequence.
 *       It refuses what it cannot run in time.
 *   <li>Every member applies the outcome, unless its predecessor was not applied. Then it is void,
 *       and the leader runs the command again.
 *   <li>The client's member answers when it has applied the outcome. It sends the command again if
 *       it applies a later command of its own, or an entry of a later term, first.
 * </ol>
 *
 * <p>Start with {@link io.balsa.engine.replica.machine.MachineHandler}.
 */
package io.balsa.engine.replica.machine;
