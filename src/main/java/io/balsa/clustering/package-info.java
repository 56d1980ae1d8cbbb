// Maintainers start with ClusterKeys, then Node. For HA, read HaStore, HaVerticles and Failovers.

/**
 * A Vert.x cluster manager that stores nodes, event bus consumers, maps, locks and counters in
 * Balsa. Pass a {@link io.balsa.clustering.BalsaClusterManager} to Vert.x's builder. Arguments of
 * its factories and options must not be null.
 *
 * <p>A <em>node</em> is a clustered Vert.x instance. Each node has a Balsa client on a private
 * Vert.x instance, and one lease, to which its entry, its consumers and its locks are attached. It
 * mirrors the entries and consumers, so all connected nodes see joins and leaves in the same order.
 * Messages are routed from that local copy, and travel over Vert.x's own connections.
 *
 * <h2>Failures</h2>
 *
 * <ul>
 *   <li><b>A node dies.</b> A sender that is refused a connection routes around it. After its TTL,
 *       its entry, consumers and locks are deleted in one revision.
 *   <li><b>A node restarts.</b> If it has the same member, it revokes its predecessor's lease
 *       immediately. If it only has the same event bus host and port, it deletes the predecessor's
 *       consumers, and revokes the lease once that has not been renewed for half its TTL. So a
 *       living node with the same address keeps its locks.
 *   <li><b>A node is paused or partitioned beyond its TTL.</b> It is treated as dead. When it is
 *       back, it registers again under the same ID, with all its consumers but without its locks.
 *       It waits half a TTL, at least 3 s, before it drops the nodes and consumers that have gone
 *       meanwhile.
 *   <li><b>A node cannot reach a quorum.</b> It routes messages from its local copy. Maps and
 *       counters fail within about 20 s, and a lock 2 s after its timeout. A consumer's {@code
 *       completion()} fails after 7 s, but the consumer works locally and is registered later.
 *   <li><b>The members elect a leader, or are down briefly.</b> Nodes keep their consumers and
 *       locks.
 *   <li><b>There is no quorum for longer than the TTL.</b> Nodes that reconnect within the next
 *       leader's grace period keep their consumers and locks. The others lose their locks, and
 *       register again. Because nodes wait before dropping each other, routing continues.
 *   <li><b>A client node's member freezes.</b> The client fails over. For up to 7 s it misses
 *       changes to other nodes' consumers.
 *   <li><b>A node's own member is removed or has to stop.</b> {@link
 *       io.balsa.clustering.BalsaClusterManager#ended()} completes, and the application must
 *       restart.
 *   <li><b>The cluster is restored from a backup.</b> Each node gives up its lease at its next
 *       renewal, loses its locks, and registers again.
 *   <li><b>The store exceeds its quota.</b> Nodes cannot join or change their consumers until there
 *       is space. A node that runs a member waits for that, so that its member can serve the
 *       deletions.
 * </ul>
 *
 * <h2>High availability</h2>
 *
 * <ul>
 *   <li>A node undeploys its HA verticles when a fifth of its TTL is left without a renewal,
 *       whatever its HA quorum size. They have that long to stop, 2 s by default, before another
 *       node can deploy them. An outage of the members that lasts so long stops all HA verticles.
 *   <li>If the node is back within 30 days, it redeploys those that no other node has taken over.
 *   <li>A failover that lacks its HA quorum happens once there is one.
 *   <li>Nothing is failed over if no node of the HA group survives: a joining node finds none of
 *       their ports open, and discards their verticles.
 * </ul>
 *
 * <p>A verticle can still run twice: on a paused node, until that resumes; on a node that had
 * undeployed it for lack of a quorum and is then partitioned too; and after a restore. Guard work
 * that must not happen twice with a fenced {@link io.balsa.client.BalsaLock}.
 *
 * <h2>Event bus</h2>
 *
 * <p>Once a consumer's {@code completion()} has succeeded, a node that sends to its address for the
 * first time finds it. For that, a lookup makes one linearizable read, and falls back to the local
 * copy after 1 s. Vert.x caches the result and the manager keeps it up to date, but an address
 * without consumers is looked up for every message.
 *
 * <p>Other nodes learn a moment late that a consumer was unregistered. Vert.x drops the messages
 * that they send to it meanwhile, without a reply, so such a request times out. Give requests a
 * short send timeout, and repeat them.
 *
 * <p>Local consumers stay in memory. Every node holds a copy of all other consumers' addresses,
 * which have at most 4,096 characters; a longer one is refused as {@code invalid}.
 *
 * <h2>Maps</h2>
 *
 * <p>Keys and values are stored as follows:
 *
 * <ul>
 *   <li>{@code String}, boxed primitives, {@code byte[]}, {@code Buffer}, {@code JsonObject} and
 *       {@code JsonArray} as a tag and the content, such as {@code string:tea} or {@code
 *       object:{"n":1}}.
 *   <li>Web sessions, {@code UUID}, {@code Date}, {@code BigInteger}, {@code BigDecimal}, {@code
 *       java.time} types, arrays and the JDK's common collections in their serialized form.
 *   <li>Other {@code Serializable} and {@code ClusterSerializable} classes in their serialized
 *       form, if {@link io.balsa.clustering.BalsaClusterOptions#allowClasses} names them.
 * </ul>
 *
 * <p>Reading a value that cannot be decoded is refused as {@code bad-value}, but {@code remove}
 * deletes it and completes with null. Keys are compared by their bytes, with JSON fields sorted. A
 * key and the map's name together have up to about 4,000 bytes, and a value up to {@code
 * --max-request-bytes}. {@code size}, {@code keys}, {@code values} and {@code entries} read the
 * whole map.
 *
 * <p>A node's operations on one key take effect in the order of their calls, and so does {@code
 * clear}. A node accepts 100,000 pending map operations, and refuses more as {@code
 * too-many-requests}. An operation ends within 60 s, and is refused if it has not started after 30
 * s.
 *
 * <p>An entry's TTL starts by the writer's wall clock and ends by the reader's, so keep the nodes'
 * clocks synchronized. An expired entry is hidden immediately and deleted later, even if its writer
 * is gone. A TTL below 1 ms is refused as {@code invalid}.
 */
package io.balsa.clustering;
