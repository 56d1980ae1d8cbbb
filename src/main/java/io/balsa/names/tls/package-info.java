/**
 * Carries the TLS versions and cipher suites of a Spring Boot SSL bundle to Balsa's ports and
 * connections. {@link io.balsa.names.tls.TlsRules} is its only class.
 *
 * <p>Like {@link io.balsa.names}, this package is internal and keeps its name in {@code
 * balsa-shaded}, so its public signatures must have only JDK types.
 */
package io.balsa.names.tls;
