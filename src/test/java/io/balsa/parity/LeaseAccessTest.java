package io.balsa.parity;

import static io.balsa.api.etcd.EtcdClient.bytes;
import static io.balsa.kit.Await.await;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.Message;
import io.balsa.api.etcd.proto.etcdserverpb.LeaseGrantRequest;
import io.balsa.api.etcd.proto.etcdserverpb.LeaseKeepAliveRequest;
import io.balsa.api.etcd.proto.etcdserverpb.LeaseLeasesRequest;
import io.balsa.api.etcd.proto.etcdserverpb.LeaseRevokeRequest;
import io.balsa.api.etcd.proto.etcdserverpb.LeaseTimeToLiveRequest;
import io.balsa.api.etcd.proto.etcdserverpb.PutRequest;
import io.balsa.client.BalsaClient;
import io.balsa.client.BalsaClientOptions;
import io.balsa.client.lease.KeptLease;
import io.balsa.kit.Http;
import io.balsa.kit.Ports;
import io.balsa.kit.Subprocess;
import io.balsa.kit.TempVertx;
import io.balsa.kit.TestMember;
import io.balsa.kit.TestUsers;
import io.vertx.core.Vertx;
import io.vertx.core.eventbus.DeliveryOptions;
import io.vertx.core.eventbus.ReplyException;
import io.vertx.core.json.JsonObject;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.assertj.core.api.SoftAssertions;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tries every lease call of every API as the lease's owner, as a user without a role, and as root.
 * The same table runs against a real etcd.
 */
@Tag("extended")
class LeaseAccessTest {
  private static final String SERVICE = "etcdserverpb.Lease/";
  private static final String ALL = "ok ok ok";
  private static final String OWNER_AND_ROOT = "ok denied ok";
  private static final String ROOT = "denied denied ok";

  /** A lease of the user u, who may read and write the keys that begin with k. */
  private enum Lease {
    WITHOUT_KEYS,
    WITH_OWN_KEY,
    WITH_FOREIGN_KEY;

    List<String> keys() {
      return switch (this) {
        case WITHOUT_KEYS -> List.of();
        case WITH_OWN_KEY -> List.of("k1");
        case WITH_FOREIGN_KEY -> List.of("k1", "x1");
      };
    }
  }

  private enum Api {
    GRPC,
    ETCD_JSON,
    HTTP,
    EVENT_BUS
  }

  private enum Call {
    GRANT("LeaseGrant", "grant", "POST", "", "leaseGrant"),
    RENEW("LeaseKeepAlive", "keepalive", "POST", "/ID/keepalive", "leaseKeepAlive"),
    READ_TTL("LeaseTimeToLive", "timetolive", null, null, null),
    READ_KEYS("LeaseTimeToLive", "timetolive", "GET", "/ID", "leaseGet"),
    LIST("LeaseLeases", "leases", "GET", "", "leases"),
    REVOKE("LeaseRevoke", "revoke", "DELETE", "/ID", "leaseRevoke");

    private final String grpcMethod;
    private final String jsonPath;
    private final String httpMethod; // Null if only etcd's API has the call.
    private final String httpPath;
    private final String busOp;

    Call(String grpcMethod, String jsonPath, String httpMethod, String httpPath, String busOp) {
      this.grpcMethod = SERVICE + grpcMethod;
      this.jsonPath = "lease/" + jsonPath;
      this.httpMethod = httpMethod;
      this.httpPath = httpPath;
      this.busOp = busOp;
    }

    Message request(long id) {
      return switch (this) {
        case GRANT -> LeaseGrantRequest.newBuilder().setTTL(600).build();
        case RENEW -> LeaseKeepAliveRequest.newBuilder().setID(id).build();
        case READ_TTL, READ_KEYS ->
            LeaseTimeToLiveRequest.newBuilder().setID(id).setKeys(this == READ_KEYS).build();
        case LIST -> LeaseLeasesRequest.getDefaultInstance();
        case REVOKE -> LeaseRevokeRequest.newBuilder().setID(id).build();
      };
    }
  }

  /** The answers to the owner, the stranger and root: in etcd, and in each of Balsa's APIs. */
  private record Row(Call call, Lease lease, String etcd, String etcdApi, String ownApis) {
    Row(Call call, Lease lease, String everywhere) {
      this(call, lease, everywhere, everywhere, everywhere);
    }
  }

  private static final List<Row> ROWS =
      List.of(
          new Row(Call.GRANT, Lease.WITHOUT_KEYS, ALL),
          new Row(Call.RENEW, Lease.WITHOUT_KEYS, ALL),
          new Row(Call.RENEW, Lease.WITH_OWN_KEY, OWNER_AND_ROOT),
          new Row(Call.RENEW, Lease.WITH_FOREIGN_KEY, ROOT, OWNER_AND_ROOT, OWNER_AND_ROOT),
          new Row(Call.READ_TTL, Lease.WITH_FOREIGN_KEY, ALL),
          new Row(Call.READ_KEYS, Lease.WITHOUT_KEYS, ALL),
          new Row(Call.READ_KEYS, Lease.WITH_OWN_KEY, OWNER_AND_ROOT),
          new Row(Call.READ_KEYS, Lease.WITH_FOREIGN_KEY, ROOT),
          new Row(Call.LIST, Lease.WITHOUT_KEYS, ALL),
          new Row(Call.LIST, Lease.WITH_OWN_KEY, OWNER_AND_ROOT, OWNER_AND_ROOT, "ok hidden ok"),
          new Row(Call.LIST, Lease.WITH_FOREIGN_KEY, ROOT, ROOT, "hidden hidden ok"),
          new Row(Call.REVOKE, Lease.WITHOUT_KEYS, ALL),
          new Row(Call.REVOKE, Lease.WITH_OWN_KEY, OWNER_AND_ROOT),
          new Row(Call.REVOKE, Lease.WITH_FOREIGN_KEY, ROOT));

  @TempVertx private Vertx vertx;
  @TempDir private Path directory;
  private final SoftAssertions softly = new SoftAssertions();
  private AuthWire wire;
  private String owner;
  private String stranger;
  private String root;
  private long lastLease = 0x7e57_0000_0000L;

  @Test
  void balsaAnswersAsTheTableSays() throws Exception {
    enableAuth(startMember());
    for (Row row : ROWS) {
      check(Api.GRPC, row, row.etcdApi());
      check(Api.ETCD_JSON, row, row.etcdApi());
      if (row.call().httpMethod != null) {
        check(Api.HTTP, row, row.ownApis());
        check(Api.EVENT_BUS, row, row.ownApis());
      }
    }
    softly.assertAll();
  }

  @Test
  @Tag("slow")
  void etcdAnswersAsTheTableSays() throws Exception {
    Subprocess.assumeInstalled("etcd");
    int port = Ports.free();
    try (EtcdProcess etcd =
        new EtcdProcess(
            directory.resolve("etcd"), "n1", port, Ports.free(), List.of("--bcrypt-cost=4"))) {
      etcd.awaitReady();
      enableAuth(port);
      for (Row row : ROWS) {
        check(Api.GRPC, row, row.etcd());
        check(Api.ETCD_JSON, row, row.etcd());
      }
      softly.assertAll();
    }
  }

  @Test
  void aClientKeepsALeaseThatItWasGrantedBeforeAuthenticationWasEnabled() throws Exception {
    int port = startMember();
    BalsaClient client =
        BalsaClient.create(
            vertx,
            new BalsaClientOptions()
                .setEndpoints(List.of("http://127.0.0.1:" + port))
                .setUser("u")
                .setPassword("upw"));
    KeptLease lease = (KeptLease) await(client.lease(600));
    enableAuth(port);
    long id = Long.parseUnsignedLong(lease.id(), 16);
    attach("k1", id);

    await(lease.confirm());

    assertThat(ask(Api.HTTP, Call.RENEW, id, stranger)).isEqualTo("denied");
    await(client.close());
  }

  private int startMember() {
    TestMember member = TestMember.start(vertx, TestMember.options(directory).setEventBus("local"));
    member.awaitReady();
    return member.port();
  }

  private void enableAuth(int port) {
    wire = new AuthWire(vertx, port);
    TestUsers users = new TestUsers(wire.url());
    users.post(null, "auth/user/add", "{'name':'stranger','password':'strangerpw'}");
    users.enable();
    owner = users.token("u");
    stranger = users.token("stranger");
    root = users.token("root");
  }

  /** Tries a row with a new lease for each caller. */
  private void check(Api api, Row row, String expected) throws Exception {
    List<String> answers = new ArrayList<>();
    for (String caller : List.of(owner, stranger, root)) {
      long id = ++lastLease;
      Message grant = LeaseGrantRequest.newBuilder().setID(id).setTTL(600).build();
      assertThat(wire.grpc(Call.GRANT.grpcMethod, grant, owner)).isEqualTo("0");
      row.lease().keys().forEach(key -> attach(key, id));
      answers.add(ask(api, row.call(), id, caller));
      wire.grpc(Call.REVOKE.grpcMethod, Call.REVOKE.request(id), root);
    }
    softly
        .assertThat(String.join(" ", answers))
        .as("%s %s %s", api, row.call(), row.lease())
        .isEqualTo(expected);
  }

  private void attach(String key, long lease) {
    Message put = PutRequest.newBuilder().setKey(bytes(key)).setLease(lease).build();
    assertThat(wire.grpc("etcdserverpb.KV/Put", put, root)).isEqualTo("0");
  }

  private String ask(Api api, Call call, long id, String token) throws Exception {
    return switch (api) {
      case GRPC -> ofEtcd(wire.grpc(call.grpcMethod, call.request(id), token));
      case ETCD_JSON -> ofEtcd(wire.json(call.jsonPath, call.request(id), token));
      case HTTP -> askHttp(call, Long.toHexString(id), token);
      case EVENT_BUS -> askEventBus(call, Long.toHexString(id), token);
    };
  }

  private static String ofEtcd(String answer) {
    return switch (answer) {
      case "0" -> "ok";
      case "7 etcdserver: permission denied" -> "denied";
      default -> answer;
    };
  }

  private String askHttp(Call call, String id, String token) {
    HttpResponse<String> answer =
        Http.send(
            call.httpMethod,
            wire.url() + "/v1/leases" + call.httpPath.replace("ID", id),
            call == Call.GRANT ? "{\"ttlSeconds\":600}" : "",
            "Authorization",
            token);
    return answer.statusCode() == 200
        ? ofSuccess(call, id, answer.body())
        : ofFailure(answer.statusCode());
  }

  private String askEventBus(Call call, String id, String token) {
    JsonObject body =
        call == Call.GRANT
            ? JsonObject.of("ttlSeconds", 600)
            : call == Call.LIST ? JsonObject.of() : JsonObject.of("id", id);
    DeliveryOptions options =
        new DeliveryOptions().addHeader("op", call.busOp).addHeader("token", token);
    return await(
        vertx
            .eventBus()
            .<JsonObject>request("balsa.kv", body, options)
            .map(reply -> ofSuccess(call, id, reply.body().encode()))
            .otherwise(failure -> ofFailure(((ReplyException) failure).failureCode())));
  }

  private static String ofSuccess(Call call, String id, String body) {
    return call == Call.LIST && !body.contains(id) ? "hidden" : "ok";
  }

  private static String ofFailure(int status) {
    return status == 403 ? "denied" : Integer.toString(status);
  }
}
