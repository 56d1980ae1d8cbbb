package io.balsa.api.etcd;

import static io.balsa.kit.Await.await;
import static io.balsa.kit.Held.held;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import io.balsa.BalsaOptions;
import io.balsa.api.EtcdVersion;
import io.balsa.api.etcd.proto.etcdserverpb.AlarmMember;
import io.balsa.api.etcd.proto.etcdserverpb.AlarmRequest;
import io.balsa.api.etcd.proto.etcdserverpb.AlarmResponse;
import io.balsa.api.etcd.proto.etcdserverpb.AlarmType;
import io.balsa.api.etcd.proto.etcdserverpb.ClusterGrpcClient;
import io.balsa.api.etcd.proto.etcdserverpb.CompactionRequest;
import io.balsa.api.etcd.proto.etcdserverpb.DefragmentRequest;
import io.balsa.api.etcd.proto.etcdserverpb.DowngradeRequest;
import io.balsa.api.etcd.proto.etcdserverpb.DowngradeRequest.DowngradeAction;
import io.balsa.api.etcd.proto.etcdserverpb.HashKVRequest;
import io.balsa.api.etcd.proto.etcdserverpb.HashKVResponse;
import io.balsa.api.etcd.proto.etcdserverpb.HashRequest;
import io.balsa.api.etcd.proto.etcdserverpb.KVGrpcClient;
import io.balsa.api.etcd.proto.etcdserverpb.LeaseGrantRequest;
import io.balsa.api.etcd.proto.etcdserverpb.LeaseGrantResponse;
import io.balsa.api.etcd.proto.etcdserverpb.LeaseGrpcClient;
import io.balsa.api.etcd.proto.etcdserverpb.LeaseRevokeRequest;
import io.balsa.api.etcd.proto.etcdserverpb.MaintenanceGrpcClient;
import io.balsa.api.etcd.proto.etcdserverpb.Member;
import io.balsa.api.etcd.proto.etcdserverpb.MemberAddRequest;
import io.balsa.api.etcd.proto.etcdserverpb.MemberAddResponse;
import io.balsa.api.etcd.proto.etcdserverpb.MemberListRequest;
import io.balsa.api.etcd.proto.etcdserverpb.MemberListResponse;
import io.balsa.api.etcd.proto.etcdserverpb.MemberPromoteRequest;
import io.balsa.api.etcd.proto.etcdserverpb.MemberRemoveRequest;
import io.balsa.api.etcd.proto.etcdserverpb.MemberUpdateRequest;
import io.balsa.api.etcd.proto.etcdserverpb.MoveLeaderRequest;
import io.balsa.api.etcd.proto.etcdserverpb.PutRequest;
import io.balsa.api.etcd.proto.etcdserverpb.SnapshotRequest;
import io.balsa.api.etcd.proto.etcdserverpb.SnapshotResponse;
import io.balsa.api.etcd.proto.etcdserverpb.StatusRequest;
import io.balsa.api.etcd.proto.etcdserverpb.StatusResponse;
import io.balsa.kit.Http;
import io.balsa.kit.RawGrpc;
import io.balsa.kit.TempVertx;
import io.balsa.kit.TestMember;
import io.balsa.restore.Restoration;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.http.HttpClientResponse;
import io.vertx.core.http.HttpMethod;
import io.vertx.core.json.JsonObject;
import io.vertx.core.net.HostAndPort;
import io.vertx.core.net.SocketAddress;
import io.vertx.grpc.client.GrpcClient;
import io.vertx.grpc.common.GrpcMessageDecoder;
import io.vertx.grpc.common.GrpcMessageEncoder;
import io.vertx.grpc.common.ServiceMethod;
import io.vertx.grpc.common.ServiceName;
import java.io.ByteArrayOutputStream;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Base64;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/** Cluster and Maintenance of one member over real gRPC and HTTP. */
class MaintenanceTest {
  private static final long QUOTA_BYTES = 300_000;

  @TempVertx private Vertx vertx;
  @TempDir private Path directory;
  private int port;
  private long self;
  private SocketAddress address;
  private GrpcClient client;
  private KVGrpcClient kv;
  private ClusterGrpcClient cluster;
  private MaintenanceGrpcClient maintenance;

  @BeforeEach
  void start() throws Exception {
    BalsaOptions options =
        TestMember.small(directory.resolve("data")).setName("n1").setQuotaBackendBytes(QUOTA_BYTES);
    port = TestMember.start(vertx, options).port();
    address = SocketAddress.inetSocketAddress(port, "127.0.0.1");
    client = GrpcClient.client(vertx);
    kv = KVGrpcClient.create(client, address);
    cluster = ClusterGrpcClient.create(client, address);
    maintenance = MaintenanceGrpcClient.create(client, address);
    put("first", "1");
    self = status().getHeader().getMemberId();
  }

  private void put(String key, String value) throws Exception {
    await(
        kv.put(
            PutRequest.newBuilder()
                .setKey(ByteString.copyFromUtf8(key))
                .setValue(ByteString.copyFromUtf8(value))
                .build()));
  }

  private StatusResponse status() throws Exception {
    return await(maintenance.status(StatusRequest.getDefaultInstance()));
  }

  private HttpResponse<String> send(String path, String body) {
    return body == null
        ? Http.get(port, path)
        : Http.send("POST", "http://127.0.0.1:" + port + path, body);
  }

  private JsonObject json(String path, String body) throws Exception {
    return new JsonObject(send(path, body).body());
  }

  private void assertRefused(
      String method, com.google.protobuf.Message request, int code, String text) throws Exception {
    int slash = method.indexOf('/');
    ServiceMethod<Buffer, com.google.protobuf.Message> called =
        ServiceMethod.client(
            ServiceName.create("etcdserverpb." + method.substring(0, slash)),
            method.substring(slash + 1),
            GrpcMessageEncoder.encoder(),
            GrpcMessageDecoder.IDENTITY);
    String found =
        await(
            client
                .request(address, called)
                .compose(
                    call ->
                        call.send(request)
                            .compose(
                                response ->
                                    response
                                        .end()
                                        .transform(
                                            ended ->
                                                Future.succeededFuture(
                                                    response.status().code
                                                        + " "
                                                        + response.statusMessage())))));
    assertThat(found).isEqualTo(code + " " + text);
  }

  // ---- Maintenance

  @Test
  void theStatusHasWhatClientsLookAt() throws Exception {
    StatusResponse status = status();

    assertThat(status.getVersion()).isEqualTo("3.6.14");
    assertThat(json("/version", null).getString("etcdserver")).isEqualTo("3.6.14");
    assertThat(status.getLeader()).isEqualTo(self).isNotZero();
    assertThat(status.getHeader().getRevision()).isEqualTo(2);
    assertThat(status.getRaftTerm()).isPositive();
    assertThat(status.getRaftAppliedIndex())
        .isPositive()
        .isLessThanOrEqualTo(status.getRaftIndex());
    assertThat(status.getDbSize()).isGreaterThanOrEqualTo(status.getDbSizeInUse());
    assertThat(status.getDbSizeInUse()).isPositive();
    assertThat(status.getDbSizeQuota()).isEqualTo(QUOTA_BYTES);
    assertThat(status.getStorageVersion())
        .isEqualTo(json("/version", null).getString("storage"))
        .isNotEmpty();
    assertThat(status.hasDowngradeInfo()).isTrue();
    assertThat(status.getDowngradeInfo().getEnabled()).isFalse();
    assertThat(status.getErrorsList()).isEmpty();
    assertThat(status.getIsLearner()).isFalse();
    JsonObject same = json("/v3/maintenance/status", "{}");
    assertThat(same.getString("version")).isEqualTo("3.6.14");
    assertThat(same.getString("leader")).isEqualTo(Long.toUnsignedString(self));
    assertThat(same.getString("dbSize")).isEqualTo(Long.toString(status.getDbSize()));
  }

  @Test
  void theAlarmIsThereWhileTheStoreIsOverItsQuota() throws Exception {
    AlarmRequest all = AlarmRequest.getDefaultInstance();
    assertThat(await(maintenance.alarm(all)).getAlarmsList()).isEmpty();
    assertThat(await(maintenance.alarm(all)).getHeader().getMemberId()).isEqualTo(self);
    assertThat(send("/health", null).statusCode()).isEqualTo(200);
    ByteString large = ByteString.copyFromUtf8("x".repeat(90_000));
    for (int i = 0; i < 3; i++) {
      put("large" + i, large.toStringUtf8());
    }
    assertRefused(
        "KV/Put",
        PutRequest.newBuilder().setKey(ByteString.copyFromUtf8("k")).setValue(large).build(),
        8,
        "etcdserver: mvcc: database space exceeded");

    AlarmMember noSpace =
        AlarmMember.newBuilder().setMemberID(self).setAlarm(AlarmType.NOSPACE).build();
    assertThat(await(maintenance.alarm(all)).getAlarmsList()).containsExactly(noSpace);
    assertThat(
            await(maintenance.alarm(all.toBuilder().setAlarm(AlarmType.CORRUPT).build()))
                .getAlarmsList())
        .isEmpty();
    assertThat(status().getErrorsList())
        .containsExactly("memberID:" + Long.toUnsignedString(self) + " alarm:NOSPACE ");
    assertThat(send("/health", null).statusCode()).isEqualTo(503);
    assertThat(json("/health", null).getString("health")).isEqualTo("false");
    assertThat(send("/readyz", null).statusCode()).isEqualTo(200);
    AlarmResponse disarmed =
        await(
            maintenance.alarm(
                AlarmRequest.newBuilder()
                    .setAction(AlarmRequest.AlarmAction.DEACTIVATE)
                    .setMemberID(self)
                    .setAlarm(AlarmType.NOSPACE)
                    .build()));
    assertThat(disarmed.getAlarmsList()).containsExactly(noSpace);

    json("/v3/kv/deleterange", "{\"key\":\"bA==\",\"range_end\":\"bQ==\"}");
    assertThat(json("/v3/maintenance/alarm", "{}").containsKey("alarms")).isFalse();
    put("k", "fits");
  }

  @Test
  void leasesFillTheStoreToo() throws Exception {
    LeaseGrpcClient leases = LeaseGrpcClient.create(client, address);
    LeaseGrantRequest grant = LeaseGrantRequest.newBuilder().setTTL(86_400).build();
    List<Future<LeaseGrantResponse>> granted = new ArrayList<>();
    for (int i = 0; i < 1_000; i++) {
      granted.add(leases.leaseGrant(grant));
    }
    await(Future.all(granted.subList(0, 900)));
    await(Future.join(granted).otherwiseEmpty()); // Some of the last may be refused already.

    assertRefused("Lease/LeaseGrant", grant, 8, "etcdserver: mvcc: database space exceeded");
    HttpResponse<String> refused = send("/v1/leases", "{\"ttlSeconds\":60}");
    assertThat(refused.statusCode()).isEqualTo(507);
    assertThat(refused.body()).contains("quota of 300000: delete keys or revoke leases first");
    for (Future<LeaseGrantResponse> lease : granted.subList(0, 100)) {
      long id = lease.result().getID();
      await(leases.leaseRevoke(LeaseRevokeRequest.newBuilder().setID(id).build()));
    }
    assertThat(send("/v1/leases", "{\"ttlSeconds\":60}").statusCode()).isEqualTo(200);
  }

  @Test
  void alarmsCannotBeMade() throws Exception {
    assertRefused(
        "Maintenance/Alarm",
        AlarmRequest.newBuilder()
            .setAction(AlarmRequest.AlarmAction.ACTIVATE)
            .setAlarm(AlarmType.CORRUPT)
            .build(),
        12,
        "alarms follow the state of the store: they cannot be activated");
  }

  @Test
  void thereIsNothingToDefragmentAndThatSucceeds() throws Exception {
    await(maintenance.defragment(DefragmentRequest.getDefaultInstance()));
    assertThat(send("/v3/maintenance/defragment", "{}").statusCode()).isEqualTo(200);
  }

  private HashKVResponse hashKv(long revision) throws Exception {
    return await(maintenance.hashKV(HashKVRequest.newBuilder().setRevision(revision).build()));
  }

  @Test
  void hashesAreThoseOfARevision() throws Exception {
    for (int i = 0; i < 10; i++) {
      put("k", "v" + i);
    }
    HashKVResponse now = hashKv(0);
    assertThat(now.getCompactRevision()).as("none, as etcd says it").isEqualTo(-1);
    assertThat(hashKv(12).getHash()).isEqualTo(now.getHash());
    assertThat(hashKv(11).getHash()).isNotEqualTo(now.getHash());
    assertThat(now.getHashRevision()).isEqualTo(12);
    assertThat(hashKv(11).getHashRevision()).isEqualTo(11);
    int whole = await(maintenance.hash(HashRequest.getDefaultInstance())).getHash();
    put("k", "other");
    assertThat(hashKv(12).getHash()).isEqualTo(now.getHash());
    assertThat(await(maintenance.hash(HashRequest.getDefaultInstance())).getHash())
        .isNotEqualTo(whole);
    assertRefused(
        "Maintenance/HashKV",
        HashKVRequest.newBuilder().setRevision(99).build(),
        11,
        "etcdserver: mvcc: required revision is a future revision");

    await(kv.compact(CompactionRequest.newBuilder().setRevision(5).build()));
    assertThat(hashKv(0).getCompactRevision()).isEqualTo(5);
    assertThat(hashKv(5).getHashRevision()).isEqualTo(5);
    assertRefused(
        "Maintenance/HashKV",
        HashKVRequest.newBuilder().setRevision(4).build(),
        11,
        "etcdserver: mvcc: required revision has been compacted");
    assertThat(json("/v3/maintenance/hashkv", "{\"revision\":\"6\"}").getLong("hash"))
        .isEqualTo(Integer.toUnsignedLong(hashKv(6).getHash()));
  }

  @Test
  void thereIsNoVersionToGoBackTo() throws Exception {
    String method = "Maintenance/Downgrade";
    DowngradeRequest validate = DowngradeRequest.getDefaultInstance();
    assertRefused(method, validate, 3, "etcdserver: wrong downgrade target version format");
    for (String version : List.of("3.5", "3.5.0")) {
      assertRefused(
          method,
          validate.toBuilder().setVersion(version).build(),
          3,
          "etcdserver: invalid downgrade target version");
    }
    assertRefused(
        method,
        DowngradeRequest.newBuilder().setAction(DowngradeAction.CANCEL).build(),
        9,
        "etcdserver: no inflight downgrade job");
    assertThat(
            json("/v3/maintenance/downgrade", "{\"action\":\"ENABLE\",\"version\":\"3.5\"}")
                .getString("message"))
        .isEqualTo("etcdserver: invalid downgrade target version");
  }

  @Test
  void leadershipGoesToVotersOnly() throws Exception {
    assertRefused(
        "Maintenance/MoveLeader",
        MoveLeaderRequest.newBuilder().setTargetID(4).build(),
        9,
        "etcdserver: bad leader transferee");
    await(maintenance.moveLeader(MoveLeaderRequest.newBuilder().setTargetID(self).build()));
    JsonObject refused = json("/v3/maintenance/transfer-leadership", "{\"targetID\":\"4\"}");
    assertThat(refused.getInteger("code")).isEqualTo(9);
  }

  // ---- Snapshots

  private byte[] snapshot(List<Long> remaining) throws Exception {
    ByteArrayOutputStream bytes = new ByteArrayOutputStream();
    var request = await(client.request(address, MaintenanceGrpcClient.Snapshot));
    // The handler is set up before the request is sent: a stream drops messages until it has one.
    Future<Void> received =
        request
            .response()
            .compose(
                stream -> {
                  Promise<Void> end = Promise.promise();
                  stream.handler(
                      (SnapshotResponse message) -> {
                        if (!message.getVersion().equals(EtcdVersion.STORAGE)) {
                          end.tryFail("made by version " + message.getVersion());
                        }
                        remaining.add(message.getRemainingBytes());
                        bytes.writeBytes(message.getBlob().toByteArray());
                      });
                  stream.exceptionHandler(end::tryFail).endHandler(end::tryComplete);
                  return end.future();
                });
    request.end(SnapshotRequest.getDefaultInstance());
    await(received);
    return bytes.toByteArray();
  }

  @Test
  void aSnapshotIsStreamedWithItsChecksum() throws Exception {
    for (int i = 0; i < 100; i++) {
      put("k" + i, "v".repeat(20_000) + i);
      json("/v3/kv/deleterange", "{\"key\":\"azE=\",\"range_end\":\"bA==\"}");
    }
    List<Long> remaining = new ArrayList<>();
    byte[] bytes = snapshot(remaining);

    assertThat(bytes.length % 512).isEqualTo(32);
    assertThat(remaining).hasSizeGreaterThan(5).endsWith(0L, 0L);
    assertThat(remaining.get(0)).isGreaterThan(1_000_000);
    Path file = directory.resolve("saved");
    Files.write(file, bytes);
    Restoration.Contents contents = Restoration.inspect(file);
    assertThat(contents.revision()).isEqualTo(status().getHeader().getRevision());
    assertThat(contents.sha256()).hasSize(64);
  }

  /** Even an idle member applies entries, such as a hash check 5 s after its state has changed. */
  @Test
  void snapshotsOfOneLogIndexAreEqualOverGrpcAndJson() throws Exception {
    for (int i = 0; i < 50; i++) { // The history fills several messages.
      put("k", "v".repeat(20_000) + i);
    }
    Path overGrpc = directory.resolve("grpc");
    Path overJson = directory.resolve("json");
    int tries = 0;
    do {
      assertThat(++tries).as("tries until no entry falls between two snapshots").isLessThan(20);
      Files.write(overGrpc, snapshot(new ArrayList<>()));
      Files.write(overJson, snapshotOverJson());
    } while (Restoration.inspect(overGrpc).index() != Restoration.inspect(overJson).index());

    assertThat(overJson).hasSameBinaryContentAs(overGrpc);
  }

  @Test
  void anUnknownKindOfSnapshotIsRefused() {
    String url = "http://127.0.0.1:" + port + "/v3/maintenance/snapshot";

    HttpResponse<String> answer =
        Http.send("POST", url, "{}", "Grpc-Metadata-balsa-snapshot", "lean");

    assertThat(answer.statusCode()).isEqualTo(400);
    assertThat(answer.body()).contains("balsa-snapshot must be live or absent: lean");
  }

  private byte[] snapshotOverJson() {
    ByteArrayOutputStream asJson = new ByteArrayOutputStream();
    for (String line : send("/v3/maintenance/snapshot", "{}").body().split("\n")) {
      JsonObject result = new JsonObject(line).getJsonObject("result");
      asJson.writeBytes(Base64.getDecoder().decode(result.getString("blob")));
    }
    return asJson.toByteArray();
  }

  @Test
  void aFileThatIsNotAsItWasSavedIsRefused() throws Exception {
    byte[] bytes = snapshot(new ArrayList<>());
    Path file = directory.resolve("saved");
    for (int i = 0; i < bytes.length; i += 509) { // Once in each block of 512.
      byte[] broken = bytes.clone();
      broken[i] ^= 1;
      Files.write(file, broken);
      assertThatThrownBy(() -> Restoration.inspect(file)).hasMessageContaining("checksum mismatch");
    }
    for (int length : new int[] {0, 31, 32, bytes.length - 1, bytes.length - 512}) {
      Files.write(file, Arrays.copyOf(bytes, Math.max(0, length)));
      assertThatThrownBy(() -> Restoration.inspect(file)).hasMessageStartingWith("snapshot: ");
    }
  }

  // ---- Cluster

  @Test
  void membersComeByTheirUrlsAlone() throws Exception {
    MemberAddResponse added =
        await(
            cluster.memberAdd(
                MemberAddRequest.newBuilder()
                    .addPeerURLs("http://127.0.0.1:9")
                    .setIsLearner(true)
                    .build()));
    Member learner = added.getMember();
    assertThat(learner.getName()).isEmpty();
    assertThat(learner.getClientURLsList()).isEmpty();
    assertThat(learner.getPeerURLsList()).containsExactly("http://127.0.0.1:9");
    assertThat(learner.getIsLearner()).isTrue();
    assertThat(added.getMembersList()).hasSize(2).contains(learner);
    MemberListResponse listed =
        await(cluster.memberList(MemberListRequest.newBuilder().setLinearizable(true).build()));
    assertThat(listed.getMembersList()).hasSize(2).contains(learner);
    assertThat(listed.getHeader().getRevision()).isZero();
    assertThat(listed.getHeader().getMemberId()).isEqualTo(self);

    assertRefused(
        "Cluster/MemberAdd",
        MemberAddRequest.newBuilder().addPeerURLs("http://127.0.0.1:8").setIsLearner(true).build(),
        9,
        "etcdserver: too many learner members in cluster");
    assertRefused(
        "Cluster/MemberAdd",
        MemberAddRequest.newBuilder().addPeerURLs("http://127.0.0.1:9").build(),
        9,
        "etcdserver: Peer URLs already exists");
    assertRefused(
        "Cluster/MemberPromote",
        MemberPromoteRequest.newBuilder().setID(learner.getID()).build(),
        9,
        "etcdserver: can only promote a learner member which is in sync with leader");
    await(
        cluster.memberUpdate(
            MemberUpdateRequest.newBuilder()
                .setID(learner.getID())
                .addPeerURLs("http://127.0.0.1:7")
                .build()));
    JsonObject removed =
        json(
            "/v3/cluster/member/remove",
            "{\"ID\":\"" + Long.toUnsignedString(learner.getID()) + "\"}");
    assertThat(removed.getJsonArray("members")).hasSize(1);
    assertRefused(
        "Cluster/MemberRemove",
        MemberRemoveRequest.newBuilder().setID(learner.getID()).build(),
        5,
        "etcdserver: member not found");
  }

  @Test
  void changesThatMakeNoSenseAreRefusedInEtcdsWords() throws Exception {
    assertRefused(
        "Cluster/MemberAdd",
        MemberAddRequest.getDefaultInstance(),
        3,
        "etcdserver: given member URLs are invalid");
    assertRefused(
        "Cluster/MemberAdd",
        MemberAddRequest.newBuilder().addPeerURLs("127.0.0.1:9").build(),
        3,
        "etcdserver: given member URLs are invalid");
    assertRefused(
        "Cluster/MemberUpdate",
        MemberUpdateRequest.newBuilder().setID(4).addPeerURLs("http://127.0.0.1:9").build(),
        5,
        "etcdserver: member not found");
    assertRefused(
        "Cluster/MemberPromote",
        MemberPromoteRequest.newBuilder().setID(4).build(),
        5,
        "etcdserver: member not found");
    assertRefused(
        "Cluster/MemberPromote",
        MemberPromoteRequest.newBuilder().setID(self).build(),
        9,
        "etcdserver: can only promote a learner member");
    assertRefused(
        "Cluster/MemberRemove",
        MemberRemoveRequest.newBuilder().setID(self).build(),
        2,
        "etcdserver: re-configuration failed due to not enough started members");
  }

  /** As etcdctl asks when it asks just one endpoint. */
  @Test
  void aUrlInTheAuthoritysPlaceIsTaken() throws Exception {

    int status =
        await(
            held(vertx.createHttpClient(RawGrpc.h2c()))
                .request(HttpMethod.GET, port, "127.0.0.1", "/version")
                .compose(
                    request ->
                        request.authority(HostAndPort.create("http://127.0.0.1", port)).send())
                .map(HttpClientResponse::statusCode));
    assertThat(status).isEqualTo(200);
  }

  // ---- Metrics

  @Test
  void metricsHaveEtcdsNamesToo() throws Exception {
    String metrics = send("/metrics", null).body();

    assertThat(metrics)
        .contains(
            "\netcd_server_has_leader 1.0\n",
            "\netcd_server_is_leader 1.0\n",
            "\netcd_server_leader_changes_seen_total 1.0\n",
            "\netcd_server_proposals_failed_total 0.0\n",
            "\netcd_server_quota_backend_bytes 300000.0\n",
            "\netcd_server_version{server_version=\"3.6.14\"} 1.0\n",
            "\netcd_cluster_version{cluster_version=\"3.6\"} 1.0\n",
            "# TYPE etcd_disk_wal_fsync_duration_seconds histogram\n",
            "etcd_disk_wal_fsync_duration_seconds_bucket{le=\"+Inf\"} ",
            "grpc_server_handled_total{grpc_code=\"OK\",grpc_method=\"Put\"")
        .containsPattern("\netcd_mvcc_db_total_size_in_bytes [1-9]")
        .containsPattern("\netcd_server_proposals_committed_total [1-9]");
  }

  @Test
  @EnabledOnOs(value = OS.LINUX, disabledReason = "needs the /proc of Linux")
  void metricsSayWhatMemoryIsHeldAsEtcdctlAsks() throws Exception {
    assertThat(send("/metrics", null).body())
        .containsPattern("\nprocess_resident_memory_bytes [1-9][0-9.]*E[789]\n");
  }
}
