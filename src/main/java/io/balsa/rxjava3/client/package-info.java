/**
 * The RxJava 3 client API. Start with {@code BalsaClient}. The package {@link io.balsa.client}
 * describes the rules for subscriptions, disposal and timeouts.
 *
 * <p>Every type but {@link io.balsa.rxjava3.client.LazyStreams} is generated from the interface of
 * the same name in that package.
 */
package io.balsa.rxjava3.client;
