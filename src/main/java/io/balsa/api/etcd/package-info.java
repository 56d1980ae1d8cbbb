/**
 * etcd's v3 API for unmodified etcd clients: gRPC, and the JSON of etcd's gateway, on the client
 * port beside {@code /v1}.
 *
 * <p>Names, numbers, error texts and the effect of each method are etcd's. Its protocol files are
 * in {@code src/main/proto/etcd}. {@code transport} carries the calls, and {@code service} has the
 * methods.
 *
 * <p>The page {@code docs/etcd.md} lists what differs from etcd on purpose, {@code docs/secure.md}
 * what a user may do.
 *
 * <p>Start with {@link io.balsa.api.etcd.EtcdApi}, which joins the two.
 */
package io.balsa.api.etcd;
