/**
 * The ways in for clients: {@code http} serves {@code /v1}, {@code etcd} etcd's v3 API, and {@code
 * eventbus} the event bus.
 *
 * <p>An API checks a request, maps it to a {@link io.balsa.engine.request.Request}, makes one call
 * and maps the reply. It makes no decision about data, and leaves all limits to {@link
 * io.balsa.port}.
 *
 * <p>Start with {@link io.balsa.api.http}.
 */
package io.balsa.api;
