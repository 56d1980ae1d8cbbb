/**
 * The log as the Raft core reads it.
 *
 * <p>The core reads a {@link io.balsa.raft.log.LogStorage} and never writes it. The application
 * makes a Ready's entries durable, puts them into the storage, and only then acknowledges them. Use
 * everything here from the core's thread only.
 *
 * <p>Arguments must not be null, and results are never null.
 *
 * <p>Start with {@link io.balsa.raft.log.MemoryStorage}, which most applications fill from their
 * own files. {@link io.balsa.raft.log.RaftLog} is the core's own view; applications do not need it.
 */
package io.balsa.raft.log;
