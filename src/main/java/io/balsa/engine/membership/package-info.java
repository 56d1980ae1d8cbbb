/**
 * Decides which process may become a member when all have empty data directories and no list of
 * addresses. Of all processes that claim the same member id, at most one gets it.
 *
 * <p>At its first start a process draws a number, its nonce, and keeps it. It asks the other
 * members, or the processes that also wait to become members. Each of them grants the id to the
 * first nonce that asks for it, for ever: {@link io.balsa.engine.membership.JoinGrants}. A founder
 * needs a grant from every other founder. A process that joins later needs grants from a majority
 * of the voters. So two processes never both have enough: {@link
 * io.balsa.engine.membership.JoinTally}. A process can grant before it has grants itself, so there
 * is no deadlock. One refusal is final.
 *
 * <p>The caller sends a {@link io.balsa.engine.membership.JoinRequest} to each process and gives
 * the answers to the tally. Start with {@link io.balsa.engine.membership.JoinGrants}.
 */
package io.balsa.engine.membership;
