/**
 * Assembles a client, and declares the internal interfaces for Balsa's own adapters.
 *
 * <p>{@link io.balsa.client.spi.InternalClient} serves the JDK API and the cluster manager, and
 * {@link io.balsa.client.spi.CommandClient} serves the command line. Neither is public API. {@link
 * io.balsa.client.spi.DiscoveryBackend} serves {@code vertx-service-discovery}.
 *
 * <p>When a client's verticle or Vert.x instance ends, its {@code Ownership} closes first the
 * client and then its connections.
 */
package io.balsa.client.spi;
