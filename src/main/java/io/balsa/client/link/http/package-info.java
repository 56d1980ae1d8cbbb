/**
 * The transport to a cluster's HTTP API. It must be closed.
 *
 * <p>Start with {@link io.balsa.client.link.http.HttpLink}, which starts the attempts that {@link
 * io.balsa.client.link.FailoverLink} asks for. {@code Connections} opens and checks the
 * connections, {@code Login} gets the token, and {@code Batches} carries the attempts of one turn
 * in one request. {@code HttpWatch} reads watches, and {@code HttpBackup} backups. {@code
 * EtcdGateway} has the few requests that {@code /v1} lacks, and {@link
 * io.balsa.client.link.http.CommandLink} what only the command line needs.
 */
package io.balsa.client.link.http;
