/**
 * The verticles of one member and their wiring: consumers, timers and threads around engine objects
 * that know none of them. A verticle makes no decision.
 *
 * <p>All verticles of a member share its {@link io.balsa.bus.Addresses}. A message to an address
 * without a consumer is lost, so receivers are deployed before senders and undeployed in the
 * opposite order.
 *
 * <p>Start with {@link io.balsa.verticle.MemberVerticles} and {@link
 * io.balsa.verticle.ClientVerticles}; then {@link io.balsa.verticle.ApiVerticle} for client
 * requests, and {@link io.balsa.verticle.PeerVerticle} for messages of other members.
 *
 * <h2>What wakes an idle member</h2>
 *
 * <p>A heartbeat that changes nothing stays in Raft and Peer. The leader sends heartbeats and reads
 * the responses. A follower counts its ticks when a heartbeat wakes it; its timer fires only if one
 * is missing. Timers for retries and timeouts run only while something waits.
 *
 * <p>Each second, Replica samples the status history; Disk measures free space, and notices a
 * deleted data directory; links and certificates are sampled for the status; and the watchdog
 * thread looks for a task or event loop that was lost to an {@code Error}. Replica ticks at the
 * heartbeat rate only while a request waits, a machine is active, no leader is known, or work is
 * paced. A lease sets its timer to the lease's deadline. Each peer stream has a ping every 5 s,
 * because TCP notices a vanished peer only after minutes; it carries the sender's clock.
 *
 * <p>Some features add to that. A watch that needs a leader takes a ReadIndex each election
 * timeout, to prove that the member is not cut off. A managed member checks each second that it has
 * a leader, and every 10 s looks for another cluster behind its seeds. Hazelcast, certificate
 * files, {@code backup-dir} and Spring's gauges are each polled once a second, and strict readiness
 * five times.
 *
 * <p>Vert.x adds its blocked-thread checker, and Netty wakes each started event loop, once a second
 * each. The JVM's own threads wake about 30 times a second.
 */
package io.balsa.verticle;
