package io.balsa.api.etcd;

import static io.balsa.kit.Await.await;
import static io.balsa.kit.Await.until;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import com.google.protobuf.Message;
import io.balsa.Balsa;
import io.balsa.BalsaOptionsAccess;
import io.balsa.api.etcd.proto.authpb.Permission;
import io.balsa.api.etcd.proto.authpb.UserAddOptions;
import io.balsa.api.etcd.proto.etcdserverpb.AuthEnableRequest;
import io.balsa.api.etcd.proto.etcdserverpb.AuthRoleAddRequest;
import io.balsa.api.etcd.proto.etcdserverpb.AuthRoleGrantPermissionRequest;
import io.balsa.api.etcd.proto.etcdserverpb.AuthStatusRequest;
import io.balsa.api.etcd.proto.etcdserverpb.AuthStatusResponse;
import io.balsa.api.etcd.proto.etcdserverpb.AuthUserAddRequest;
import io.balsa.api.etcd.proto.etcdserverpb.AuthUserDeleteRequest;
import io.balsa.api.etcd.proto.etcdserverpb.AuthUserGrantRoleRequest;
import io.balsa.api.etcd.proto.etcdserverpb.AuthUserListRequest;
import io.balsa.api.etcd.proto.etcdserverpb.AuthenticateRequest;
import io.balsa.api.etcd.proto.etcdserverpb.AuthenticateResponse;
import io.balsa.api.etcd.proto.etcdserverpb.LeaseGrantRequest;
import io.balsa.api.etcd.proto.etcdserverpb.LeaseKeepAliveRequest;
import io.balsa.api.etcd.proto.etcdserverpb.PutRequest;
import io.balsa.api.etcd.proto.etcdserverpb.RangeRequest;
import io.balsa.api.etcd.proto.etcdserverpb.RangeResponse;
import io.balsa.api.etcd.proto.v3lockpb.LockRequest;
import io.balsa.api.etcd.proto.v3lockpb.LockResponse;
import io.balsa.api.etcd.proto.v3lockpb.UnlockRequest;
import io.balsa.api.etcd.service.KeepAlives;
import io.balsa.client.GetOptions;
import io.balsa.client.PutOptions;
import io.balsa.config.MemberConfig;
import io.balsa.kit.Http;
import io.balsa.kit.Output;
import io.balsa.kit.Ports;
import io.balsa.kit.RawGrpc;
import io.balsa.kit.RawGrpc.Response;
import io.balsa.kit.Subprocess;
import io.balsa.kit.TempVertx;
import io.balsa.kit.TestMember;
import io.balsa.member.Member;
import io.balsa.mvcc.auth.Credentials;
import io.balsa.parity.EtcdProcess;
import io.balsa.port.SignedTokens;
import io.etcd.jetcd.KV;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.core.WorkerExecutor;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.eventbus.DeliveryOptions;
import io.vertx.core.eventbus.ReplyException;
import io.vertx.core.http.HttpClientRequest;
import io.vertx.core.json.JsonObject;
import java.lang.management.ManagementFactory;
import java.lang.management.ThreadMXBean;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Users, roles and permissions over every way in, as etcd has them. */
@Tag("extended")
class AuthCallsTest {
  private static final String AUTH = "/etcdserverpb.Auth/";
  private static final String KV = "/etcdserverpb.KV/";

  @TempVertx private Vertx vertx;
  private int port = Ports.free();
  @TempDir private Path directory;
  private Balsa balsa;
  private RawGrpc grpc;

  @BeforeEach
  void start() throws Exception {
    balsa =
        await(
            Balsa.start(
                vertx,
                TestMember.options(directory.resolve("balsa"))
                    .setListenClientUrls(List.of("http://127.0.0.1:" + port))));
    grpc = new RawGrpc(vertx);
  }

  @Test
  void answersTheTableAsItIsWritten() throws Exception {
    assertThat(new AuthTable(port).run()).isGreaterThan(200);
  }

  @Test
  @Tag("slow")
  void theTableIsWhatEtcdAnswers() throws Exception {
    Subprocess.assumeInstalled("etcd");
    int client = Ports.free();
    try (EtcdProcess etcd =
        new EtcdProcess(directory.resolve("etcd"), "default", client, Ports.free(), List.of())) {
      etcd.awaitReady();
      new AuthTable(client).run();
    }
  }

  private HttpResponse<String> get(String path, String token) {
    return Http.get(port, path, "Authorization", token);
  }

  // ---- gRPC

  private Response call(String method, Message message, String token) throws Exception {
    return await(send(method, message, token));
  }

  private Future<Response> send(String method, Message message, String token) {
    return grpc.call(port, method, token, RawGrpc.frame(message.toByteArray()));
  }

  private void ok(String method, Message message) throws Exception {
    Response answer = call(AUTH + method, message, null);
    assertThat(answer.code()).as("%s: %s", method, answer.text()).isZero();
  }

  /** Users root and u, who may read and write k. */
  private void enable() throws Exception {
    for (String name : List.of("root", "u")) {
      ok("UserAdd", AuthUserAddRequest.newBuilder().setName(name).setPassword(name + "pw").build());
    }
    ok("RoleAdd", AuthRoleAddRequest.newBuilder().setName("r").build());
    ok(
        "RoleGrantPermission",
        AuthRoleGrantPermissionRequest.newBuilder()
            .setName("r")
            .setPerm(
                Permission.newBuilder()
                    .setPermType(Permission.Type.READWRITE)
                    .setKey(ByteString.copyFromUtf8("k")))
            .build());
    ok("UserGrantRole", AuthUserGrantRoleRequest.newBuilder().setUser("u").setRole("r").build());
    ok(
        "UserGrantRole",
        AuthUserGrantRoleRequest.newBuilder().setUser("root").setRole("root").build());
    ok("AuthEnable", AuthEnableRequest.getDefaultInstance());
  }

  private String login(String name) throws Exception {
    Response answer =
        call(
            AUTH + "Authenticate",
            AuthenticateRequest.newBuilder().setName(name).setPassword(name + "pw").build(),
            null);
    return AuthenticateResponse.parseFrom(answer.only()).getToken();
  }

  private static PutRequest put(String key) {
    return PutRequest.newBuilder().setKey(ByteString.copyFromUtf8(key)).build();
  }

  private static RangeRequest range(String key) {
    return RangeRequest.newBuilder().setKey(ByteString.copyFromUtf8(key)).build();
  }

  private void assertRefused(String method, Message message, String token, int code, String text)
      throws Exception {
    Response answer = call(method, message, token);
    assertThat(answer.code() + " " + answer.text())
        .as("%s by %s", method, token)
        .isEqualTo(code + " etcdserver: " + text);
  }

  @Test
  void grpcTakesTheTokenFromItsMetadata() throws Exception {
    enable();
    String user = login("u");
    for (String method : List.of("Put", "Range")) {
      Message k = method.equals("Put") ? put("k") : range("k");
      Message x = method.equals("Put") ? put("x") : range("x");
      assertThat(call(KV + method, k, user).code()).isZero();
      assertThat(call(KV + method, x, login("root")).code()).isZero();
      assertRefused(KV + method, k, null, 3, "user name is empty");
      assertRefused(KV + method, k, "garbage", 16, "invalid auth token");
      assertRefused(KV + method, x, user, 7, "permission denied");
    }
    Message list = AuthUserListRequest.getDefaultInstance();
    assertRefused(AUTH + "UserList", list, user, 7, "permission denied");
    assertRefused(
        AUTH + "RoleGrantPermission",
        AuthRoleGrantPermissionRequest.newBuilder().setName("r").build(),
        login("root"),
        3,
        "permission not given");
    Response status =
        call(AUTH + "AuthStatus", AuthStatusRequest.getDefaultInstance(), login("root"));
    AuthStatusResponse found = AuthStatusResponse.parseFrom(status.only());
    assertThat(found.getEnabled()).isTrue();
    assertThat(found.getAuthRevision()).isEqualTo(7);
    assertThat(found.getHeader().getRaftTerm()).isPositive();
  }

  private long passwordNanos(String user) throws Exception {
    long before = passwordNanos();
    Message login = AuthenticateRequest.newBuilder().setName(user).setPassword("no").build();
    assertRefused(
        AUTH + "Authenticate",
        login,
        null,
        3,
        "authentication failed, invalid user ID or password");
    return passwordNanos() - before;
  }

  /** Spent on passwords by the threads that check them: unlike the clock, load does not move it. */
  private static long passwordNanos() {
    ThreadMXBean cpu = ManagementFactory.getThreadMXBean();
    return Thread.getAllStackTraces().keySet().stream()
        .filter(thread -> thread.getName().startsWith("balsa-passwords"))
        .mapToLong(thread -> cpu.getThreadCpuTime(thread.threadId()))
        .sum();
  }

  @Test
  void aFailedLoginCostsTheSameWhetherThereIsSuchAUserOrNot() throws Exception {
    ok(
        "UserAdd",
        AuthUserAddRequest.newBuilder()
            .setName("certified")
            .setOptions(UserAddOptions.newBuilder().setNoPassword(true))
            .build());
    enable();
    passwordNanos("u"); // The first ones are slower: the code is compiled meanwhile.
    long known = passwordNanos("u");
    assertThat(passwordNanos("nobody")).isGreaterThan(known / 3);
    assertThat(passwordNanos("certified")).isGreaterThan(known / 3);
  }

  private long count(RangeRequest keys, String token) {
    try {
      return RangeResponse.parseFrom(call(KV + "Range", keys, token).only()).getCount();
    } catch (Exception e) {
      throw new AssertionError(e);
    }
  }

  /** What waits for a lock watches and reads on behalf of who asked for it. */
  @Test
  void aLockIsWaitedForByWhoAskedForIt() throws Exception {
    enable();
    String root = login("root");
    LockRequest lock = LockRequest.newBuilder().setName(ByteString.copyFromUtf8("l")).build();
    Response first = call("/v3lockpb.Lock/Lock", lock, root);
    assertThat(first.code()).as(first.text()).isZero();
    Future<Response> second = send("/v3lockpb.Lock/Lock", lock, root);
    RangeRequest queue =
        RangeRequest.newBuilder()
            .setKey(ByteString.copyFromUtf8("l/"))
            .setRangeEnd(ByteString.copyFromUtf8("l0"))
            .build();
    until("both stand in the queue", () -> count(queue, root) == 2);

    ByteString held = LockResponse.parseFrom(first.only()).getKey();
    Message unlock = UnlockRequest.newBuilder().setKey(held).build();
    assertThat(call("/v3lockpb.Lock/Unlock", unlock, root).code()).isZero();

    Response waited = await(second);
    assertThat(waited.code()).as(waited.text()).isZero();
  }

  @Test
  void usersAndTheirPermissionsOutliveARestart() throws Exception {
    enable();
    await(balsa.stop());
    start();
    assertRefused(KV + "Put", put("k"), null, 3, "user name is empty");
    String user = login("u");
    assertThat(call(KV + "Put", put("k"), user).code()).isZero();
    assertRefused(KV + "Put", put("x"), user, 7, "permission denied");
  }

  @Test
  void signedTokensAreGoodUntilAnythingIsChanged() throws Exception {
    SignedTokens tokens = new SignedTokens("HS256", null, new byte[32], 60, () -> 1_000_000);
    port = await(startWith(tokens)).clientPorts().get(0);
    enable();
    String user = login("u");
    assertThat(tokens.read(user)).isEqualTo(new Credentials(Credentials.Kind.CLAIM, "u", 7));
    assertThat(call(KV + "Put", put("k"), user).code()).isZero();
    assertThat(call(KV + "Range", range("k"), user).code()).isZero();
    assertRefused(KV + "Put", put("x"), user, 7, "permission denied");
    assertRefused(KV + "Put", put("k"), user + "x", 16, "invalid auth token");

    Response changed =
        call(
            AUTH + "RoleAdd",
            AuthRoleAddRequest.newBuilder().setName("other").build(),
            login("root"));
    assertThat(changed.code()).isZero();
    assertRefused(KV + "Put", put("k"), user, 3, "revision of auth store is old");
    assertRefused(KV + "Range", range("k"), user, 3, "revision of auth store is old");
    assertThat(call(KV + "Put", put("k"), login("u")).code()).isZero();
  }

  @Test
  void aSignedTokenIsOfTheStateAfterThePasswordCheck() throws Exception {
    SignedTokens tokens = new SignedTokens("HS256", null, new byte[32], 60, () -> 1_000_000);
    port = await(startWith(tokens)).clientPorts().get(0);
    enable();
    AuthenticateRequest login =
        AuthenticateRequest.newBuilder().setName("u").setPassword("upw").build();

    Response unrelated =
        loginDuring(login, "RoleAdd", AuthRoleAddRequest.newBuilder().setName("other").build());
    String token = AuthenticateResponse.parseFrom(unrelated.only()).getToken();
    assertThat(call(KV + "Put", put("k"), token).code()).isZero();

    Response deleted =
        loginDuring(login, "UserDelete", AuthUserDeleteRequest.newBuilder().setName("u").build());
    assertThat(deleted.text()).contains("authentication failed");
  }

  /** Root makes a change while the login waits for the threads that check passwords. */
  private Response loginDuring(Message login, String method, Message change) throws Exception {
    String root = login("root");
    WorkerExecutor threads = vertx.createSharedWorkerExecutor("balsa-passwords");
    CompletableFuture<Void> changed = new CompletableFuture<>();
    threads.executeBlocking(changed::join, false);
    threads.executeBlocking(changed::join, false);
    Future<Response> answer = send(AUTH + "Authenticate", login, null);
    try {
      assertThat(call(AUTH + method, change, root).code()).isZero();
    } finally {
      changed.complete(null);
    }
    return await(answer);
  }

  /** Whoever keeps a lease does so for longer than a token is good. */
  @Test
  void aStreamOutlivesTheSignedTokenThatItBeganWith() throws Exception {
    AtomicLong seconds = new AtomicLong(1_000_000);
    SignedTokens tokens = new SignedTokens("HS256", null, new byte[32], 60, seconds::get);
    port = await(startWith(tokens)).clientPorts().get(0);
    enable();
    String user = login("u");
    Message grant = LeaseGrantRequest.newBuilder().setID(7).setTTL(600).build();
    assertThat(call("/etcdserverpb.Lease/LeaseGrant", grant, user).code()).isZero();

    HttpClientRequest stream = await(grpc.request(port, KeepAlives.METHOD, user)).setChunked(true);
    AtomicInteger answered = new AtomicInteger();
    stream
        .response()
        .onSuccess(response -> response.handler(chunk -> answered.addAndGet(chunk.length())));
    byte[] message = LeaseKeepAliveRequest.newBuilder().setID(7).build().toByteArray();
    Buffer frame = RawGrpc.frame(message);
    await(stream.write(frame));
    until("kept alive", () -> answered.get() > 0);
    int once = answered.get();
    seconds.addAndGet(3_600);
    assertRefused(KV + "Put", put("k"), user, 16, "invalid auth token");

    await(stream.write(frame));

    until("kept alive again", () -> answered.get() > once);
  }

  /** No option can give the tokens a clock. */
  private Future<Member> startWith(SignedTokens tokens) {
    MemberConfig plain =
        BalsaOptionsAccess.config(TestMember.small(directory.resolve("jwt")).setEventBus("off"));
    return Member.start(
        vertx,
        new MemberConfig(
            plain.name(),
            plain.dataDir(),
            plain.listenClientUrls(),
            plain.advertiseClientUrls(),
            plain.listenMetricsUrls(),
            plain.listenPeerUrls(),
            plain.advertisePeerUrls(),
            plain.initialCluster(),
            plain.hazelcast(),
            plain.managed(),
            plain.isNew(),
            plain.votersMax(),
            plain.leaderPriority(),
            plain.timing(),
            plain.limits(),
            plain.budget(),
            plain.autoCompaction(),
            plain.preVote(),
            plain.eventBus(),
            plain.clientTls(),
            plain.peerTls(),
            plain.peerSecurity(),
            plain.backups(),
            plain.s3Client(),
            plain.web(),
            Optional.of(tokens),
            plain.machines(),
            plain.isEmbedded(),
            plain.process(),
            plain.review()));
  }

  // ---- The other ways in

  @Test
  void plainHttpTakesTheTokenFromAuthorization() throws Exception {
    enable();
    String user = login("u");
    assertThat(call(KV + "Put", put("k"), user).code()).isZero();
    assertThat(get("/v1/kv/k", user).statusCode()).isEqualTo(200);
    assertThat(get("/v1/kv/k", null).statusCode()).isEqualTo(401);
    assertThat(get("/v1/kv/k", "garbage").statusCode()).isEqualTo(401);
    assertThat(get("/v1/kv/x", user).statusCode()).isEqualTo(403);
    assertThat(get("/v1/kv?prefix=", user).statusCode()).isEqualTo(403);
    assertThat(get("/v1/kv/k", user).headers().firstValue("ETag")).isPresent();
    assertThat(get("/v1/watch?key=x", user).body())
        .isEqualTo(
            "event: denied\n"
                + "data: {\"status\":403,\"kind\":\"permission-denied\","
                + "\"detail\":\"permission denied\"}\n\n");
    assertThat(get("/readyz", null).statusCode()).isEqualTo(200);
  }

  @Test
  void theEventBusTakesTheTokenFromAHeader() throws Exception {
    enable();
    String user = login("u");
    assertThat(busPut("k", user)).isZero();
    assertThat(busPut("x", user)).isEqualTo(403);
    assertThat(busPut("k", null)).isEqualTo(401);
    assertThat(busPut("k", "garbage")).isEqualTo(401);
  }

  private int busPut(String key, String token) throws Exception {
    DeliveryOptions options = new DeliveryOptions().addHeader("op", "put");
    if (token != null) {
      options.addHeader("token", token);
    }
    try {
      await(
          vertx
              .eventBus()
              .request("balsa.kv", new JsonObject().put("key", key).put("value", "v"), options));
      return 0;
    } catch (CompletionException e) {
      return ((ReplyException) e.getCause()).failureCode();
    }
  }

  @Test
  void codeInTheProcessOfTheMemberIsTrusted() throws Exception {
    enable();
    await(balsa.client().put(Buffer.buffer("x"), Buffer.buffer("v"), new PutOptions()));
    assertThat(await(balsa.client().get(Buffer.buffer("x"), new GetOptions())).text())
        .isEqualTo("v");
  }

  // ---- etcd's own client

  @Test
  void etcdctlGoesThroughLifeWithUsers() throws Exception {
    Subprocess.assumeInstalled("etcdctl");
    assertThat(etcdctl("user", "add", "root:rootpw")).isEqualTo("0 User root created");
    assertThat(etcdctl("user", "add", "u:upw")).isEqualTo("0 User u created");
    assertThat(etcdctl("role", "add", "r")).isEqualTo("0 Role r created");
    assertThat(etcdctl("role", "grant-permission", "r", "readwrite", "k", "l"))
        .isEqualTo("0 Role r updated");
    assertThat(etcdctl("user", "grant-role", "u", "r")).isEqualTo("0 Role r is granted to user u");
    assertThat(etcdctl("auth", "enable")).isEqualTo("0 Authentication Enabled");

    assertThat(etcdctl("--user", "u:upw", "put", "k1", "v")).isEqualTo("0 OK");
    assertThat(etcdctl("--user", "u:upw", "get", "k1")).isEqualTo("0 k1\nv");
    assertThat(etcdctl("--user", "u:upw", "put", "x", "v"))
        .startsWith("1 ")
        .contains("etcdserver: permission denied");
    assertThat(etcdctl("put", "k1", "v")).startsWith("1 ").contains("user name is empty");
    assertThat(etcdctl("--user", "u:wrong", "get", "k1"))
        .startsWith("2 ")
        .contains("etcdserver: authentication failed, invalid user ID or password");
    assertThat(etcdctl("--user", "root:rootpw", "user", "get", "u"))
        .isEqualTo("0 User: u\nRoles: r");
    assertThat(etcdctl("--user", "root:rootpw", "role", "get", "r"))
        .isEqualTo("0 Role r\nKV Read:\n\t[k, l) (prefix k)\nKV Write:\n\t[k, l) (prefix k)");
    assertThat(etcdctl("--user", "u:upw", "user", "list"))
        .startsWith("1 ")
        .contains("etcdserver: permission denied");
    assertThat(etcdctl("--user", "root:rootpw", "user", "delete", "u"))
        .isEqualTo("0 User u deleted");
    assertThat(etcdctl("--user", "root:rootpw", "auth", "disable"))
        .isEqualTo("0 Authentication Disabled");
    assertThat(etcdctl("get", "k1")).isEqualTo("0 k1\nv");
  }

  private String etcdctl(String... arguments) {
    Output ended = Subprocess.run(Subprocess.etcdctl("127.0.0.1:" + port, arguments));
    return ended.exitCode() + " " + (ended.exitCode() == 0 ? ended.out() : ended.err()).strip();
  }
}
