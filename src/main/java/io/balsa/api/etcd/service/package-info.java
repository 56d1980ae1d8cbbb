/**
 * The services of etcd's API. Each registers its methods by their gRPC paths; a method maps a
 * message to requests for the replica, and the replies to messages.
 *
 * <p>The KV service must be fast, so its messages are read and written without the generated
 * classes ({@code KvRequest}, {@code KvResponse}). All other services use these classes.
 *
 * <p>No answer is refused for its length alone. A long range is a {@code LongAnswer}: its index is
 * measured, and then it is sent in parts, which all show one revision. An answer in another order
 * than that of the keys, or of a transaction, is put together in memory, and refused if too many
 * others wait for their clients.
 *
 * <p>A watch whose client does not read holds a little memory for some seconds, then none. It is
 * resumed from the history when the client reads again, or ends with a compaction.
 *
 * <p>The user of a call is known by a token ({@code EtcdCall.credentials}), which goes to the
 * replica with each request. The replica checks the permissions, by the rules of etcd 3.6. {@code
 * AuthService} issues the tokens. Tokens are ignored while users are not enforced. A call keeps the
 * user that began it.
 *
 * <p>A lock or an election is a queue of keys. A call that waits there is a {@code LockWaiter}.
 *
 * <p>Three details differ from etcd. An empty transaction needs an authenticated user. A failed
 * login does not reveal that a user has no password. If an earlier call on the same lease has left
 * a key in a lock's queue, a new call rewrites that key even if its value is the same.
 *
 * <p>A snapshot ({@code Snapshots}) is a database that etcd opens, with its history since the last
 * compaction. Balsa's own clients ask for only the live data.
 *
 * <p>Start with {@link io.balsa.api.etcd.service.KvService}.
 */
package io.balsa.api.etcd.service;
