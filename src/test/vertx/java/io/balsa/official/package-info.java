/**
 * The tests that vertx-core and vertx-web publish for cluster managers, on {@code
 * BalsaClusterManager}: {@code src/test/run cluster-manager}. Each class supplies the manager; one
 * lock test also gets a longer timeout. They need their own class path, that of the Maven profile
 * {@code vertx-tests}.
 */
package io.balsa.official;
