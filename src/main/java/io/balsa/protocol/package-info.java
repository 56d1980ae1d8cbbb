/**
 * The protocol of {@code /v1}, which HTTP, the event bus and the clients share.
 *
 * <p>Start with {@link io.balsa.protocol.RequestKind}, the table of requests. {@link
 * io.balsa.protocol.Requests} reads a request and {@code ReplyJson} writes its answer, whichever
 * way both take. {@link io.balsa.protocol.ItemJson} and {@link io.balsa.protocol.TxnJson} hold the
 * documents within them, for writers and readers. {@link io.balsa.protocol.RefusalCodes} maps each
 * refusal to the codes of every API.
 *
 * <p>Over HTTP, a document is JSON text or {@link io.balsa.protocol.BinaryJson}. The code that
 * reads and writes documents is the same for both.
 *
 * <p>A new kind of request needs a line in the table, a case in {@code Requests} and a method in
 * {@code ReplyJson}; its route over HTTP is in {@code api.http.HttpRouter}.
 */
package io.balsa.protocol;
