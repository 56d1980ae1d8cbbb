/**
 * Offers what Balsa needs of Vert.x's contexts, life cycle and sockets, and Vert.x's public API
 * lacks.
 *
 * <p>Any release of Vert.x may change its {@code internal} and {@code impl} packages. The classes
 * here take and return only public types, so that such a change affects few files. Prefer Vert.x's
 * public API wherever it serves. HTTP connections have their counterpart in {@code
 * io.balsa.port.netty}, and {@code LayeringTest} lists all classes to check after an upgrade of
 * Vert.x.
 *
 * <p>Start with {@link io.balsa.internals.Contexts}.
 */
package io.balsa.internals;
