/**
 * The values of the Raft protocol: entries, hard state, snapshots, configurations and messages. All
 * are immutable and thread-safe. Arguments and record components must not be null, though most
 * constructors do not check this. Absence is expressed by an {@code EMPTY} or {@code ZERO}
 * constant, or by the member id 0.
 *
 * <p>Start with {@link io.balsa.raft.message.Entry} and {@link io.balsa.raft.message.Message}.
 * {@link io.balsa.wire.MessageCodec} encodes messages for a transport.
 */
package io.balsa.raft.message;
