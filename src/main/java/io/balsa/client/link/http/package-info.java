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
 * io.balsa.protocol.BinaryPages}. Batches, watches and backups are read only in that form. Behind a
 * proxy that drops the header {@code Accept}, calls are sent one by one, and watches and backups
 * fail.
 */
package io.balsa.client.link.http;
