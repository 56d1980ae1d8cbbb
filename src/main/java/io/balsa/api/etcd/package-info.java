/**
 * etcd's v3 API for unmodified etcd clients: gRPC, and the JSON of etcd's gateway, on the client
 * port beside {@code /v1}.
 *
 * <p>Names, numbers, error texts and the effect of each method are etcd's. Its protocol files are
 * in {@code src/main/proto/etcd}. The KV service must be fast, so its messages are read and written
 * without the generated classes ({@code KvRequest}, {@code KvResponse}). All other services use
 * these classes. All errors are made in {@code Errors}.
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
 * <p>No answer is refused for its length alone. A long range is a {@code LongAnswer}: its index is
 * measured, and then it is sent in parts, which all show one revision. An answer in another order
 * than that of the keys, or of a transaction, is put together in memory, and refused if too many
 * others wait for their clients.
 *
 * <p>{@code GrpcEncoding} compresses messages with gzip, in both directions.
 *
 * <p>Calls that may last long are registered in {@code LongCalls}, which keeps their connections
 * open. A watch whose client does not read holds a little memory for some seconds, then none. It is
 * resumed from the history when the client reads again, or ends with a compaction. A stream whose
 * client reads nothing for ten seconds is ended if others could otherwise send nothing.
 *
 * <p>The user of a call is known by a token ({@code EtcdCall.credentials}), which goes to the
 * replica with each request. The replica checks the permissions, by the rules of etcd 3.6. {@code
 * AuthService} issues the tokens. Tokens are ignored while users are not enforced. A call keeps the
 * user that began it.
 *
 * <p>The page {@code docs/etcd.md} lists what differs from etcd on purpose, {@code docs/secure.md}
 * what a user may do.
 *
 * <p>A lock or an election is a queue of keys. A call that waits there is a {@code LockWaiter}.
 *
 * <p>A snapshot ({@code Snapshots}) is a database that etcd opens, with its history since the last
 * compaction.
 *
 * <p>Start with {@link io.balsa.api.etcd.EtcdApi}, then {@code KvService}.
 */
package io.balsa.api.etcd;
