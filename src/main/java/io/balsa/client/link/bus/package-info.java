/**
 * The transport over the Vert.x event bus, which chooses the member. It carries no administration.
 *
 * <p>Start with {@link io.balsa.client.link.bus.EventBusLink}. {@code BusAttempt} sends one
 * request, and {@code BusWatch} reads a watch.
 */
package io.balsa.client.link.bus;
