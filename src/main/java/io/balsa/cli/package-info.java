/**
 * The command line. Each command is one class, and writes only to the streams that it gets.
 *
 * <p>All commands have the same exit codes: 0 success (also for a server that was stopped, or
 * removed from its cluster), 1 failure, and nothing has changed in the cluster, 2 the command line
 * or a setting breaks a rule, 3 unknown whether a change was made, 4 a key or revision is missing
 * or a condition does not hold. After any code but 0, the last line of standard error has the
 * reason; after code 2, with the flag, the value and the rule.
 *
 * <p>The caller calls {@link io.balsa.cli.BalsaCommand#run}. Start there, then {@code Cluster},
 * through which commands use the Java client; they have no HTTP client of their own. {@link
 * io.balsa.cli.server} runs members.
 */
package io.balsa.cli;
