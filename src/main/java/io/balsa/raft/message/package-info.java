/**
 * The values of the Raft protocol: entries, hard state, snapshots, configurations and messages. All
 * are immutable and safe to share between threads.
 *
 * <p>Start with {@link io.balsa.raft.message.Entry} and {@link io.balsa.raft.message.Message}.
 * {@link io.balsa.wire.MessageCodec} encodes messages for a transport.
 */
package io.balsa.raft.message;
