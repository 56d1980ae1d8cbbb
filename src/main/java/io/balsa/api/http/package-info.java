/**
 * The HTTP {@code /v1} API: resources, each of which checks a request, maps it to one call of the
 * replica and maps the reply. The page {@code docs/http.md} is its contract, {@code docs/secure.md}
 * says who may do what.
 *
 * <p>The caller passes every request of one event loop that is not gRPC to {@link
 * io.balsa.api.http.HttpApi} before anything else has read its body, and stops the API before the
 * server. All routes, and etcd's JSON gateway, are handlers of one vertx-web router ({@code
 * HttpRouter}). Its first handler, {@code OriginPolicy}, refuses foreign web pages and hosts. The
 * library's {@code CorsHandler} knows nothing of DNS rebinding, and its {@code BodyHandler} cannot
 * count a body against the member's memory budget, so neither is used.
 *
 * <p>An {@code Exchange} is a call under the limits of {@link io.balsa.port}.
 *
 * <p>The live page at {@code /} is files without data ({@code PageResource}). It asks this API as
 * the user who looks at it: {@code /v1/history} for the last ten minutes of this member, and {@code
 * /v1/status?member=} for the others, which this member asks on its peer port. {@code /v1/jobs},
 * {@code /v1/locks} and {@code /v1/partitions} apply the rules of the Java client and the command
 * line to a page of keys ({@code GroupedRead}), so that the live page needs no rules of its own.
 *
 * <p>The health checks ({@code HealthCheck}) take the parameters of etcd's and ignore all others.
 * The addresses of {@code --listen-metrics-urls} serve them and {@code /metrics}, and nothing else
 * ({@code HttpApi.monitoring}). {@code MemberMetrics} writes the metrics that etcd has too also
 * under etcd's names: {@code docs/metrics.md} has the table.
 *
 * <p>Start with {@link io.balsa.api.http.HttpApi}, then {@code Exchange} and {@code KeyResource}.
 */
package io.balsa.api.http;
