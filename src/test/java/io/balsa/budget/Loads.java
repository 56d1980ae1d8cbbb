package io.balsa.budget;

import io.balsa.data.ProtoWriter;
import java.util.List;
import java.util.stream.Stream;

/** Lists all workloads whose memory use {@link HeapBudgetTest} measures. */
final class Loads {
  /** The short form of the test runs these floods, and all {@link StateLoads}. */
  private static final List<String> ONE_FOR_EACH_CHARGE =
      List.of(
          "HTTP/2 PUT /v1/kv/KEY 150.*", // Bodies, proposals and the log.
          "HTTP/2 GET /v1/kv/big .*", // Calls, streams and unread responses.
          "HTTP/2 GET /v1/kv.prefix.*",
          "HTTP/2 GET /v1/leases 10", // Lists.
          "HTTP/2 descriptors .*", // Streaming calls.
          "HTTP/2 long headers .*",
          "HTTP/2 GET /v1/watch.prefix.*", // Watches and their events.
          "HTTP/2 ended watches", // Pending writes.
          "HTTP/2 POST /v1/machines/echo/commands 150.*",
          "HTTP/2 connections",
          "event bus put 16.*",
          "HTTP/2 /v3lockpb.Lock/Lock 12.*"); // The copies of its name.

  private static final String REFLECTION =
      "/grpc.reflection.v1.ServerReflection/ServerReflectionInfo";

  private Loads() {}

  static List<Load> all() {
    return Stream.of(
            V1Loads.http(),
            V1Loads.eventBus(),
            V1Loads.embedded(),
            EtcdLoads.grpc(),
            EtcdLoads.gateway(),
            StateLoads.all(),
            ofThePort())
        .flatMap(List::stream)
        .toList();
  }

  static List<Load> oneForEachCharge() {
    List<Load> all = all();
    Stream<Load> floods =
        ONE_FOR_EACH_CHARGE.stream()
            .map(
                name ->
                    all.stream()
                        .filter(load -> load.name().matches(name))
                        .findFirst()
                        .orElseThrow(() -> new AssertionError("no load " + name)));
    return Stream.concat(floods, StateLoads.all().stream()).toList();
  }

  private static List<Load> ofThePort() {
    Ask small = Ask.get("/v1/kv/none");
    Ask padded = small.withPadding(15_000);
    Ask unfinished = Ask.of("PUT", "/v1/kv/unfinished", "v".repeat(1_100_000)).unfinished();
    byte[] describeKv = new ProtoWriter(32).text(4, "etcdserverpb.KV").toArray();
    return List.of(
        Load.http1("long headers", padded),
        Load.http2("long headers", padded),
        Load.http2("unfinished body", unfinished),
        Load.http2("descriptors", Ask.grpc(REFLECTION, describeKv, false)),
        new Load(
            "HTTP/2 connections",
            2_000,
            (measured, flood) ->
                flood.http2(measured.member.port(), small.withPadding(3_500), flood.count())));
  }
}
