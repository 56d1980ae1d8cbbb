/**
 * Makes the generated RxJava API, {@code io.balsa.rxjava3}, obey RxJava's rules for disposal and
 * for streams. Only that API may use this package, so that applications can exclude RxJava.
 *
 * <p>Vert.x's code generator emits calls to Vert.x's own adapters, which do not pass a disposal on.
 * The build step {@code rewrite-generated} in {@code pom.xml} redirects those calls to {@link
 * io.balsa.client.rx.RxCalls} and {@link io.balsa.client.rx.RxStream}.
 */
package io.balsa.client.rx;
