package io.balsa.api.etcd.transport;

import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.FileDescriptor;
import com.google.protobuf.Descriptors.MethodDescriptor;
import com.google.protobuf.DynamicMessage;
import com.google.protobuf.Message;
import io.balsa.port.EventLoopState;
import io.vertx.core.http.HttpHeaders;
import io.vertx.core.http.HttpMethod;
import io.vertx.core.http.HttpServerRequest;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * The JSON of etcd's gRPC gateway: each method has a path of its own, under {@code /v3} and {@code
 * /v3beta}. From there on a call is served like one over gRPC. Streaming methods are also served
 * over web sockets.
 */
public final class JsonGateway {
  private static final int METHOD_NOT_ALLOWED = 405;
  private static final String[] PREFIXES = {"/v3/", "/v3beta/"};

  /** Each path after its prefix, and the method that it calls. */
  private static final String METHODS =
      """
      kv/range                         etcdserverpb.KV/Range
      kv/put                           etcdserverpb.KV/Put
      kv/deleterange                   etcdserverpb.KV/DeleteRange
      kv/txn                           etcdserverpb.KV/Txn
      kv/compaction                    etcdserverpb.KV/Compact
      kv/lease/revoke                  etcdserverpb.Lease/LeaseRevoke
      kv/lease/timetolive              etcdserverpb.Lease/LeaseTimeToLive
      kv/lease/leases                  etcdserverpb.Lease/LeaseLeases
      watch                            etcdserverpb.Watch/Watch
      lease/grant                      etcdserverpb.Lease/LeaseGrant
      lease/revoke                     etcdserverpb.Lease/LeaseRevoke
      lease/keepalive                  etcdserverpb.Lease/LeaseKeepAlive
      lease/timetolive                 etcdserverpb.Lease/LeaseTimeToLive
      lease/leases                     etcdserverpb.Lease/LeaseLeases
      auth/enable                      etcdserverpb.Auth/AuthEnable
      auth/disable                     etcdserverpb.Auth/AuthDisable
      auth/status                      etcdserverpb.Auth/AuthStatus
      auth/authenticate                etcdserverpb.Auth/Authenticate
      auth/user/add                    etcdserverpb.Auth/UserAdd
      auth/user/get                    etcdserverpb.Auth/UserGet
      auth/user/list                   etcdserverpb.Auth/UserList
      auth/user/delete                 etcdserverpb.Auth/UserDelete
      auth/user/changepw               etcdserverpb.Auth/UserChangePassword
      auth/user/grant                  etcdserverpb.Auth/UserGrantRole
      auth/user/revoke                 etcdserverpb.Auth/UserRevokeRole
      auth/role/add                    etcdserverpb.Auth/RoleAdd
      auth/role/get                    etcdserverpb.Auth/RoleGet
      auth/role/list                   etcdserverpb.Auth/RoleList
      auth/role/delete                 etcdserverpb.Auth/RoleDelete
      auth/role/grant                  etcdserverpb.Auth/RoleGrantPermission
      auth/role/revoke                 etcdserverpb.Auth/RoleRevokePermission
      cluster/member/list              etcdserverpb.Cluster/MemberList
      cluster/member/add               etcdserverpb.Cluster/MemberAdd
      cluster/member/remove            etcdserverpb.Cluster/MemberRemove
      cluster/member/update            etcdserverpb.Cluster/MemberUpdate
      cluster/member/promote           etcdserverpb.Cluster/MemberPromote
      maintenance/status               etcdserverpb.Maintenance/Status
      maintenance/alarm                etcdserverpb.Maintenance/Alarm
      maintenance/defragment           etcdserverpb.Maintenance/Defragment
      maintenance/hash                 etcdserverpb.Maintenance/Hash
      maintenance/hashkv               etcdserverpb.Maintenance/HashKV
      maintenance/snapshot             etcdserverpb.Maintenance/Snapshot
      maintenance/transfer-leadership  etcdserverpb.Maintenance/MoveLeader
      maintenance/downgrade            etcdserverpb.Maintenance/Downgrade
      lock/lock                        v3lockpb.Lock/Lock
      lock/unlock                      v3lockpb.Lock/Unlock
      election/campaign                v3electionpb.Election/Campaign
      election/proclaim                v3electionpb.Election/Proclaim
      election/leader                  v3electionpb.Election/Leader
      election/observe                 v3electionpb.Election/Observe
      election/resign                  v3electionpb.Election/Resign
      """;

  private final EventLoopState loop;
  private final LeaderCheck leaderCheck;
  private final Map<String, Route> routes = new HashMap<>();

  /**
   * One path: how its messages look, and who serves it.
   *
   * @param request an empty message of the type that the client sends
   * @param response an empty message of the type that it gets
   * @param isStreaming whether it may get several
   * @param unary null for a method that takes several messages
   * @param stream null for all other methods
   */
  record Route(
      Message request,
      Message response,
      boolean isStreaming,
      UnaryMethod unary,
      StreamMethod stream) {}

  public JsonGateway(
      EventLoopState loop,
      LeaderCheck leaderCheck,
      List<FileDescriptor> served,
      Map<String, UnaryMethod> unary,
      Map<String, StreamMethod> streaming) {
    this.loop = loop;
    this.leaderCheck = leaderCheck;
    Map<String, MethodDescriptor> described = new HashMap<>();
    for (FileDescriptor file : served) {
      file.getServices().stream()
          .flatMap(service -> service.getMethods().stream())
          .forEach(
              method ->
                  described.put(
                      "/" + method.getService().getFullName() + "/" + method.getName(), method));
    }
    METHODS
        .lines()
        .map(line -> line.split(" +"))
        .forEach(
            line -> {
              String path = "/" + line[1];
              MethodDescriptor method = described.get(path);
              Route route =
                  new Route(
                      DynamicMessage.getDefaultInstance(method.getInputType()),
                      DynamicMessage.getDefaultInstance(method.getOutputType()),
                      method.isServerStreaming(),
                      unary.get(path),
                      streaming.get(path));
              for (String prefix : PREFIXES) {
                routes.put(prefix + line[0], route);
              }
            });
  }

  /** All paths, with the message that each takes. */
  public Map<String, Descriptor> paths() {
    Map<String, Descriptor> all = new TreeMap<>();
    routes.forEach((path, route) -> all.put(path, route.request().getDescriptorForType()));
    return all;
  }

  /** Serves a request if its path is one of the gateway's; returns whether it is. */
  public boolean serve(HttpServerRequest request) {
    Route route = routes.get(request.path());
    if (route == null) {
      return false;
    }
    if (route.stream() != null && request.canUpgradeToWebSocket()) {
      request
          .toWebSocket()
          .onSuccess(
              socket ->
                  new JsonSocket(loop, request, route, socket).begin(route.stream(), leaderCheck));
    } else if (request.method() != HttpMethod.POST) {
      request
          .response()
          .setStatusCode(METHOD_NOT_ALLOWED)
          .putHeader(HttpHeaders.ALLOW, HttpMethod.POST.name())
          .end();
    } else if (route.unary() != null) {
      new JsonCall(loop, request, route).begin();
    } else {
      new JsonStream(loop, request, route).begin(route.stream(), leaderCheck);
    }
    return true;
  }
}
