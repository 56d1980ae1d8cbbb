/**
 * What a client builds on keys, leases and watches: counters, latches, services, typed machines and
 * backups. State is confined to the client's scheduler; streams live on that of their reader.
 *
 * <p>Start with {@link io.balsa.client.recipe.Numbers} or {@link io.balsa.client.recipe.KeptKey}.
 */
package io.balsa.client.recipe;
