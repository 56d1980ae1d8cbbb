/**
 * Carries a client's calls over the Vert.x event bus. The event bus chooses the member that serves
 * each call. Administrative calls are not supported.
 *
 * <p>Start with {@link io.balsa.client.link.bus.EventBusLink}. {@code BusAttempt} sends one
 * request, and {@code BusWatch} reads a watch.
 */
package io.balsa.client.link.bus;
