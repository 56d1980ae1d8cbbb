/**
 * A JUnit extension that gives a test a fresh, in-process store for Balsa and etcd clients. Start
 * with {@link io.balsa.junit5.BalsaExtension}.
 *
 * <p>The application provides {@code junit-jupiter-api} 5.12 or later. Arguments must not be null,
 * and methods do not return null.
 */
package io.balsa.junit5;
