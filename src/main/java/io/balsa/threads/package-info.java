/**
 * Creates Balsa's threads, so that they carry nothing over from the application's requests. Use
 * {@link io.balsa.threads.OwnThreads} in place of a constructor of {@link java.lang.Thread}.
 */
package io.balsa.threads;
