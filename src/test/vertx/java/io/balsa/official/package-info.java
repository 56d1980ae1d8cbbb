/**
 * The tests that vertx-core and vertx-web publish for cluster managers, on {@code
 * BalsaClusterManager}: {@code src/test/run cluster-manager}. Each class only supplies the manager.
 * They need their own class path, that of the Maven profile {@code vertx-tests}.
 */
package io.balsa.official;
