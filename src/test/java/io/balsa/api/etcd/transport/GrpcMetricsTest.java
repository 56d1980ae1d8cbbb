package io.balsa.api.etcd.transport;

import static io.balsa.kit.Await.await;
import static io.balsa.kit.Await.until;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.balsa.api.etcd.EtcdEndpoint;
import io.balsa.api.etcd.proto.etcdserverpb.KVGrpcClient;
import io.balsa.api.etcd.proto.etcdserverpb.PutRequest;
import io.balsa.api.etcd.proto.etcdserverpb.PutResponse;
import io.balsa.api.etcd.proto.etcdserverpb.WatchCreateRequest;
import io.balsa.api.etcd.proto.etcdserverpb.WatchGrpcClient;
import io.balsa.api.etcd.proto.etcdserverpb.WatchRequest;
import io.balsa.api.etcd.proto.etcdserverpb.WatchResponse;
import io.balsa.kit.Http;
import io.balsa.kit.TempMember;
import io.vertx.grpc.client.GrpcClientRequest;
import io.vertx.grpc.common.GrpcStatus;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import org.junit.jupiter.api.Test;

/** What etcd's own dashboard and alerts ask of gRPC calls. */
class GrpcMetricsTest {
  private static final String PUT =
      "grpc_method=\"Put\",grpc_service=\"etcdserverpb.KV\",grpc_type=\"unary\"";
  private static final String WATCH =
      "grpc_method=\"Watch\",grpc_service=\"etcdserverpb.Watch\",grpc_type=\"bidi_stream\"";

  @TempMember private EtcdEndpoint etcd;

  private static PutRequest put(String key, int bytes) {
    return PutRequest.newBuilder()
        .setKey(ByteString.copyFromUtf8(key))
        .setValue(ByteString.copyFrom(new byte[bytes]))
        .build();
  }

  private void put(String version) throws Exception {
    GrpcClientRequest<PutRequest, PutResponse> call =
        etcd.request(etcd.newClient(), KVGrpcClient.Put);
    call.headers().set("client-api-version", version);
    await(etcd.start(call, put("k", 1)).answer()).ok();
  }

  private String metrics() {
    return Http.get(etcd.port, "/metrics").body();
  }

  private double value(String metric) {
    return metrics()
        .lines()
        .filter(line -> line.startsWith(metric + " "))
        .mapToDouble(line -> Double.parseDouble(line.substring(metric.length() + 1)))
        .sum();
  }

  @Test
  void callsAreCountedAndTimed() throws Exception {
    etcd.call(KVGrpcClient.Put, put("k", 100_000)).ok();
    etcd.call(KVGrpcClient.Put, put("", 1))
        .refused(GrpcStatus.INVALID_ARGUMENT, "etcdserver: key is not provided");

    until("both", () -> value("grpc_server_handling_seconds_count{" + PUT + "}") == 2);
    assertThat(metrics())
        .contains(
            "grpc_server_started_total{" + PUT + "} 2.0\n",
            "grpc_server_handled_total{grpc_code=\"OK\"," + PUT + "} 1.0\n",
            "grpc_server_handled_total{grpc_code=\"InvalidArgument\"," + PUT + "} 1.0\n",
            "grpc_server_handling_seconds_bucket{" + PUT + ",le=\"10.0\"} 2\n");
    assertThat(value("etcd_network_client_grpc_received_bytes_total")).isBetween(100e3, 101e3);
    assertThat(value("etcd_network_client_grpc_sent_bytes_total")).isBetween(10.0, 500.0);
  }

  @Test
  void clientsAreCountedByTheirVersionIfTheyTellOne() throws Exception {
    etcd.call(KVGrpcClient.Put, put("k", 1)).ok();
    put("3.5");
    put("3.5");
    put("x".repeat(100));

    String name = "etcd_server_client_requests_total{client_api_version=";
    assertThat(metrics())
        .contains(
            name + "\"3.5\",type=\"unary\"} 2.0\n", name + "\"unknown\",type=\"unary\"} 2.0\n");
  }

  @Test
  void streamsAreCountedWhileTheyAreOpenAndWhenTheyEnd() throws Exception {
    Queue<WatchResponse> told = new ConcurrentLinkedQueue<>();
    GrpcClientRequest<WatchRequest, WatchResponse> watch =
        etcd.listen(
            WatchGrpcClient.Watch,
            WatchRequest.newBuilder()
                .setCreateRequest(
                    WatchCreateRequest.newBuilder().setKey(ByteString.copyFromUtf8("k")))
                .build(),
            told);
    until("created", () -> !told.isEmpty());
    etcd.call(KVGrpcClient.Put, put("k", 100_000)).ok();

    until("its bytes", () -> value("etcd_network_client_grpc_sent_bytes_total") > 100e3);
    assertThat(value("grpc_server_started_total{" + WATCH + "}")).isEqualTo(1);
    watch.cancel();
    until(
        "its end ",
        () -> value("grpc_server_handled_total{grpc_code=\"Canceled\"," + WATCH + "}") == 1);
  }
}
