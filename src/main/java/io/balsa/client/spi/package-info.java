/**
 * Assembles a client, and declares what Balsa's own adapters may use of it: {@link
 * io.balsa.client.spi.InternalClient} for the JDK API and the cluster manager, {@link
 * io.balsa.client.spi.CommandClient} for the command line. Neither is public API. {@link
 * io.balsa.client.spi.DiscoveryBackend} serves {@code vertx-service-discovery}.
 *
 * <p>A client and its connections belong to one {@code Ownership}, which closes them in this order
 * when their verticle or Vert.x ends.
 */
package io.balsa.client.spi;
