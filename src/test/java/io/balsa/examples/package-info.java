/**
 * How an application uses Balsa. The pages {@code docs/guides.md}, {@code docs/embed.md} and others
 * show parts of it. {@link io.balsa.examples.ExamplesTest} and {@link
 * io.balsa.examples.EveryClientTest} run each example against a real member.
 *
 * <p>{@link io.balsa.examples.ReplicatedList} and {@link io.balsa.examples.RaftMap} use the Raft
 * core alone, for {@code docs/raft.md}.
 */
package io.balsa.examples;
