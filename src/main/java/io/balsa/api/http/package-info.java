/**
 * The HTTP {@code /v1} API: resources, each of which checks a request, maps it to one call of the
 * replica and maps the reply. The page {@code docs/http.md} is its contract, {@code docs/secure.md}
 * says who may do what.
 *
 * <p>The caller passes every request of one event loop to {@link io.balsa.api.http.HttpApi} before
 * anything else has read its body, and stops the API before the server. It first calls {@link
 * io.balsa.api.http.HttpApi#admits} for all requests that are not gRPC: {@code OriginPolicy}
 * refuses those of foreign web pages and for foreign hosts.
 *
 * <p>Memory is bounded: bodies ({@code Exchange}), requests in flight ({@code InFlightLimits}),
 * long answers ({@code LongAnswer}, {@code JsonReply}) and watches ({@code SseWatch}) cost a fixed
 * amount each, however slow or hostile the client is. A request must be complete in time ({@code
 * SlowClientTimeouts}), and slow clients may use half of the limits.
 *
 * <p>The live page at {@code /} is files without data ({@code PageResource}). It asks this API as
 * the user who looks at it: {@code /v1/history} for the last ten minutes of this member, and {@code
 * /v1/status?member=} for the others, which this member asks on its peer port.
 *
 * <p>The health checks ({@code HealthCheck}) take the parameters of etcd's and ignore all others.
 * The addresses of {@code --listen-metrics-urls} serve them and {@code /metrics}, and nothing else
 * ({@code MetricsApi}). {@code MemberMetrics} writes the metrics that etcd has too also under
 * etcd's names: {@code docs/etcd.md} has the table.
 *
 * <p>Start with {@link io.balsa.api.http.HttpApi}, then {@code Exchange} and {@code KeyResource}.
 */
package io.balsa.api.http;
