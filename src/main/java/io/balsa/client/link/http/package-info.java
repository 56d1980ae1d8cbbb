/**
 * Carries a client's calls to a cluster's HTTP API. The link must be closed after use.
 *
 * <p>Start with {@link io.balsa.client.link.http.HttpLink}, which starts the attempts that {@link
 * io.balsa.client.link.FailoverLink} decides on. {@code Connections} opens and checks the
 * connections, and {@code Login} gets the token. {@code Batches} combines the attempts of one event
 * loop iteration into one request. {@code HttpWatch} reads watches, and {@code HttpBackup} reads
 * backups. {@code EtcdGateway} builds the few requests that {@code /v1} lacks. {@link
 * io.balsa.client.link.http.CommandLink} adds the operations that only the command line needs.
 *
 * <p>Keys and values travel without base64, in {@link io.balsa.protocol.BinaryJson} and {@link
 * io.balsa.protocol.BinaryPages}. A {@code DocumentParser} reads a response in the encoding that
 * the member has chosen, which is JSON text if the member runs 0.10.0.
 */
package io.balsa.client.link.http;
