/**
 * Streams with backpressure: watches that resume, mirrors of ranges and scans. A stream is confined
 * to the scheduler of its reader.
 *
 * <p>Start with {@link io.balsa.client.watch.Watches}, then {@code ResumingWatch}.
 */
package io.balsa.client.watch;
