/**
 * Defines the requests and responses that instances exchange outside Raft, to find a cluster and to
 * join it. The packages {@code join}, {@code recovery} and {@code identity} share these types.
 *
 * <p>An instance sends a {@link io.balsa.engine.membership.probe.PeerQuestion} to several addresses
 * at once, and gets a {@link io.balsa.engine.membership.probe.PeerAnswer} for each address. {@link
 * io.balsa.engine.membership.probe.ProbeTracker} keeps the results of these rounds. A {@link
 * io.balsa.engine.membership.probe.JoinStep} tells the caller, which does the IO, what to do next.
 */
package io.balsa.engine.membership.probe;
