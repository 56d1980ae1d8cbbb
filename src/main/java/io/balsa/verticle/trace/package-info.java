/**
 * Follows traced proposals through the members: the sync of each disk, and each apply, become spans
 * of the trace that the client began.
 *
 * <p>Exists only where the Vert.x of the member has a tracer. {@link
 * io.balsa.verticle.trace.TracedOutbox} watches what the parts of a member send to each other, so
 * the engine knows nothing of spans. The transport sends the headers of a trace beside the entries;
 * members without a tracer ignore them.
 */
package io.balsa.verticle.trace;
