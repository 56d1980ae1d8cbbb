/**
 * How calls of etcd's API travel: as gRPC, or as the JSON of etcd's gateway. A method reads
 * messages and sends messages or a {@code StatusException}, and need not know which. All errors are
 * made in {@code Errors}. This package knows no service.
 *
 * <table>
 *   <caption>The classes of a call</caption>
 *   <tr><td></td><td>served by</td><td>over gRPC</td><td>as JSON</td></tr>
 *   <tr><td>{@code UnaryCall}: one request</td><td>{@code UnaryMethod}</td>
 *       <td>{@code GrpcCall}</td><td>{@code JsonCall}</td></tr>
 *   <tr><td>{@code StreamCall}: many requests</td><td>{@code StreamMethod}</td>
 *       <td>{@code GrpcStream}</td><td>{@code JsonStream},
 *       {@code JsonSocket}</td></tr>
 * </table>
 *
 * <p>All of them are an {@link io.balsa.port.InboundCall}, which has the states of a call and what
 * it holds of the limits. A stream has these steps, and can end in each of them:
 *
 * <pre>
 *   begin     the replica is asked who leads      messages of the client wait
 *   open      a StreamMethod.Session exists       messages are taken while there is room for answers
 *   done      the client has sent its last one    the session may still send, then ends the call
 * </pre>
 *
 * <p>{@code GrpcEncoding} compresses messages with gzip, in both directions.
 *
 * <p>Start with {@link io.balsa.api.etcd.transport.UnaryCall}, then {@code GrpcCall}.
 */
package io.balsa.api.etcd.transport;
