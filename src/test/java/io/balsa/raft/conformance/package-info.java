/**
 * Runs dialogues with the core, text files of commands and expected outputs, and compares the
 * output byte for byte.
 *
 * <p>{@code ScriptsTest} runs our own scripts in {@code src/test/resources/io/balsa/raft/scripts};
 * the {@code README.md} there describes the format. {@code ConformanceTest} runs the test data of
 * the checkout of etcd-io/raft in {@code -Dconformance.dir=DIR}.
 *
 * <p>Start with that README, then {@code InteractionDriver}.
 */
package io.balsa.raft.conformance;
