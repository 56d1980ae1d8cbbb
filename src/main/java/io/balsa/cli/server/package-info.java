/**
 * The process of {@code balsa server} and {@code balsa dev}: it runs members, stops them on a
 * signal, returns idle heap, exports traces and notifies systemd. It knows nothing of the command
 * line.
 *
 * <p>The caller opens the log with {@link io.balsa.cli.server.Launch#logger}, before any other
 * logger is made, and then calls {@link io.balsa.cli.server.Launch#run}. Start there.
 */
package io.balsa.cli.server;
