package io.balsa.api.etcd.service;

import com.google.protobuf.ByteString;
import com.google.protobuf.Message;
import com.google.protobuf.Parser;
import io.balsa.api.etcd.proto.authpb.Permission;
import io.balsa.api.etcd.proto.etcdserverpb.AuthDisableRequest;
import io.balsa.api.etcd.proto.etcdserverpb.AuthEnableRequest;
import io.balsa.api.etcd.proto.etcdserverpb.AuthRoleAddRequest;
import io.balsa.api.etcd.proto.etcdserverpb.AuthRoleDeleteRequest;
import io.balsa.api.etcd.proto.etcdserverpb.AuthRoleGetRequest;
import io.balsa.api.etcd.proto.etcdserverpb.AuthRoleGetResponse;
import io.balsa.api.etcd.proto.etcdserverpb.AuthRoleGrantPermissionRequest;
import io.balsa.api.etcd.proto.etcdserverpb.AuthRoleListRequest;
import io.balsa.api.etcd.proto.etcdserverpb.AuthRoleRevokePermissionRequest;
import io.balsa.api.etcd.proto.etcdserverpb.AuthStatusRequest;
import io.balsa.api.etcd.proto.etcdserverpb.AuthStatusResponse;
import io.balsa.api.etcd.proto.etcdserverpb.AuthUserAddRequest;
import io.balsa.api.etcd.proto.etcdserverpb.AuthUserChangePasswordRequest;
import io.balsa.api.etcd.proto.etcdserverpb.AuthUserDeleteRequest;
import io.balsa.api.etcd.proto.etcdserverpb.AuthUserGetRequest;
import io.balsa.api.etcd.proto.etcdserverpb.AuthUserGrantRoleRequest;
import io.balsa.api.etcd.proto.etcdserverpb.AuthUserListRequest;
import io.balsa.api.etcd.proto.etcdserverpb.AuthUserRevokeRoleRequest;
import io.balsa.api.etcd.proto.etcdserverpb.AuthenticateRequest;
import io.balsa.api.etcd.proto.etcdserverpb.AuthenticateResponse;
import io.balsa.api.etcd.transport.Errors;
import io.balsa.api.etcd.transport.KvResponse;
import io.balsa.api.etcd.transport.UnaryCall;
import io.balsa.api.etcd.transport.UnaryMethod;
import io.balsa.data.Bytes;
import io.balsa.data.ProtoWriter;
import io.balsa.data.Refusal;
import io.balsa.engine.request.Reply;
import io.balsa.engine.request.Request;
import io.balsa.mvcc.auth.AuthAnswer;
import io.balsa.mvcc.auth.AuthCommand;
import io.balsa.mvcc.auth.AuthQuery;
import io.balsa.mvcc.auth.Credentials;
import io.balsa.mvcc.command.KeyRange;
import io.balsa.port.EventLoopState;
import io.balsa.port.SignedTokens;
import java.util.Map;
import java.util.function.Consumer;
import java.util.function.Function;

/**
 * The service {@code etcdserverpb.Auth}. Passwords are hashed and checked here, on threads of their
 * own. The log and the state hold hashes only.
 */
public final class AuthService {
  private static final String NAME = "/etcdserverpb.Auth/";

  private final EventLoopState loop;
  private final Passwords passwords;

  public AuthService(EventLoopState loop) {
    this.loop = loop;
    this.passwords = new Passwords(loop.vertx());
  }

  public void register(Map<String, UnaryMethod> methods) {
    methods.put(
        NAME + "AuthEnable", change(AuthEnableRequest.parser(), none -> new AuthCommand.Enable()));
    methods.put(
        NAME + "AuthDisable",
        change(AuthDisableRequest.parser(), none -> new AuthCommand.Disable()));
    methods.put(
        NAME + "AuthStatus", UnaryMethod.of(AuthStatusRequest.parser(), AuthService::status));
    methods.put(
        NAME + "Authenticate", UnaryMethod.of(AuthenticateRequest.parser(), this::authenticate));
    methods.put(NAME + "UserAdd", UnaryMethod.of(AuthUserAddRequest.parser(), this::addUser));
    methods.put(
        NAME + "UserGet",
        names(AuthUserGetRequest.parser(), request -> new AuthQuery.User(request.getName())));
    methods.put(
        NAME + "UserList", names(AuthUserListRequest.parser(), none -> new AuthQuery.Users()));
    methods.put(
        NAME + "UserDelete",
        change(
            AuthUserDeleteRequest.parser(),
            request -> new AuthCommand.UserDelete(request.getName())));
    methods.put(
        NAME + "UserChangePassword",
        UnaryMethod.of(AuthUserChangePasswordRequest.parser(), this::changePassword));
    methods.put(
        NAME + "UserGrantRole",
        change(
            AuthUserGrantRoleRequest.parser(),
            request -> new AuthCommand.UserGrantRole(request.getUser(), request.getRole())));
    methods.put(
        NAME + "UserRevokeRole",
        change(
            AuthUserRevokeRoleRequest.parser(),
            request -> new AuthCommand.UserRevokeRole(request.getName(), request.getRole())));
    methods.put(
        NAME + "RoleAdd",
        change(AuthRoleAddRequest.parser(), request -> new AuthCommand.RoleAdd(request.getName())));
    methods.put(NAME + "RoleGet", UnaryMethod.of(AuthRoleGetRequest.parser(), AuthService::role));
    methods.put(
        NAME + "RoleList", names(AuthRoleListRequest.parser(), none -> new AuthQuery.Roles()));
    methods.put(
        NAME + "RoleDelete",
        change(
            AuthRoleDeleteRequest.parser(),
            request -> new AuthCommand.RoleDelete(request.getRole())));
    methods.put(
        NAME + "RoleGrantPermission",
        UnaryMethod.of(AuthRoleGrantPermissionRequest.parser(), AuthService::grant));
    methods.put(
        NAME + "RoleRevokePermission",
        change(
            AuthRoleRevokePermissionRequest.parser(),
            request ->
                new AuthCommand.RoleRevoke(
                    request.getRole(), keys(request.getKey(), request.getRangeEnd()))));
  }

  // ---- Changes

  /** A method that makes one change and answers with a header. */
  private static <Q extends Message> UnaryMethod change(
      Parser<Q> parser, Function<Q, AuthCommand> command) {
    return UnaryMethod.of(parser, (call, request) -> change(call, command.apply(request)));
  }

  private static void change(UnaryCall call, AuthCommand command) {
    call.ask(
        new Request.Auth(command),
        Reply.Auth.class,
        reply -> call.replyHeader(call.header().revision()));
  }

  private void addUser(UnaryCall call, AuthUserAddRequest request) {
    boolean noPassword = request.getOptions().getNoPassword();
    withHash(
        call,
        noPassword ? null : request.getPassword(),
        request.getHashedPassword(),
        hash -> change(call, new AuthCommand.UserAdd(request.getName(), hash, noPassword)));
  }

  private void changePassword(UnaryCall call, AuthUserChangePasswordRequest request) {
    withHash(
        call,
        request.getPassword(),
        request.getHashedPassword(),
        hash -> change(call, new AuthCommand.UserChangePassword(request.getName(), hash)));
  }

  /**
   * Continues with the hash of a password if the caller may change users: hashing costs too much to
   * do it for anybody.
   *
   * @param password null for none
   * @param given a hash that the client made, empty for none
   */
  private void withHash(UnaryCall call, String password, String given, Consumer<String> then) {
    call.askRoot(
        () -> {
          if (password == null || !given.isEmpty()) {
            then.accept(password == null ? "" : given);
          } else {
            passwords.hash(password, call, then);
          }
        });
  }

  private static AuthCommand grant(AuthRoleGrantPermissionRequest request) {
    if (!request.hasPerm()) {
      throw Errors.invalid("permission not given");
    }
    Permission given = request.getPerm();
    io.balsa.mvcc.auth.Permission.Type type =
        switch (given.getPermType()) {
          case READ -> io.balsa.mvcc.auth.Permission.Type.READ;
          case WRITE -> io.balsa.mvcc.auth.Permission.Type.WRITE;
          case READWRITE -> io.balsa.mvcc.auth.Permission.Type.READWRITE;
          case UNRECOGNIZED -> throw Errors.invalid("invalid auth management");
        };
    return new AuthCommand.RoleGrant(
        request.getName(),
        new io.balsa.mvcc.auth.Permission(type, keys(given.getKey(), given.getRangeEnd())));
  }

  /** Refuses permissions that allow nothing, but tells that only to root. */
  private static void grant(UnaryCall call, AuthRoleGrantPermissionRequest request) {
    AuthCommand command = grant(request);
    KeyRange keys = keys(request.getPerm().getKey(), request.getPerm().getRangeEnd());
    boolean isEmpty =
        !keys.isSingle() && !keys.isUnbounded() && keys.key().compareTo(keys.end()) >= 0;
    if (keys.key().isEmpty() || isEmpty) {
      call.askRoot(
          () -> {
            throw Errors.invalid("invalid auth management");
          });
    } else {
      change(call, command);
    }
  }

  private static KeyRange keys(ByteString key, ByteString end) {
    return new KeyRange(Bytes.wrap(key.toByteArray()), Bytes.wrap(end.toByteArray()));
  }

  // ---- Queries

  private static void status(UnaryCall call, AuthStatusRequest request) {
    look(
        call,
        new AuthQuery.Status(),
        AuthAnswer.Status.class,
        status ->
            call.reply(
                AuthStatusResponse.newBuilder()
                    .setHeader(call.responseHeader())
                    .setEnabled(status.enabled())
                    .setAuthRevision(status.revision())
                    .build()));
  }

  /** Answers with a list of names, which is the second field of all such responses. */
  private static <Q extends Message> UnaryMethod names(
      Parser<Q> parser, Function<Q, AuthQuery> query) {
    return UnaryMethod.of(
        parser,
        (call, request) ->
            look(
                call,
                query.apply(request),
                AuthAnswer.Names.class,
                found -> {
                  ProtoWriter out = new ProtoWriter(KvResponse.HEADER_BYTES);
                  for (int i = found.names().size() - 1; i >= 0; i--) {
                    out.text(2, found.names().get(i));
                  }
                  call.reply(call.withHeader(out));
                }));
  }

  private static void role(UnaryCall call, AuthRoleGetRequest request) {
    look(
        call,
        new AuthQuery.Role(request.getRole()),
        AuthAnswer.Permissions.class,
        role ->
            call.reply(
                AuthRoleGetResponse.newBuilder()
                    .setHeader(call.responseHeader())
                    .addAllPerm(role.permissions().stream().map(AuthService::message).toList())
                    .build()));
  }

  private static Permission message(io.balsa.mvcc.auth.Permission permission) {
    return Permission.newBuilder()
        .setPermTypeValue(permission.type().ordinal())
        .setKey(ByteString.copyFrom(permission.keys().key().toArray()))
        .setRangeEnd(ByteString.copyFrom(permission.keys().end().toArray()))
        .build();
  }

  private static <A extends AuthAnswer> void look(
      UnaryCall call, AuthQuery query, Class<A> kind, Consumer<A> then) {
    call.ask(
        new Request.AuthLook(query),
        Reply.Auth.class,
        reply -> then.accept(kind.cast(reply.answer())));
  }

  // ---- Passwords and tokens

  private void authenticate(UnaryCall call, AuthenticateRequest request) {
    look(
        call,
        new AuthQuery.Password(request.getName()),
        AuthAnswer.Password.class,
        known ->
            passwords.check(
                request.getPassword(),
                known.hash(),
                call,
                isRight -> {
                  if (!isRight) {
                    throw Errors.invalid("authentication failed, invalid user ID or password");
                  }
                  token(call, request, known);
                }));
  }

  private void token(UnaryCall call, AuthenticateRequest request, AuthAnswer.Password checked) {
    String user = request.getName();
    SignedTokens signed = loop.options().signedTokens();
    if (signed != null) {
      if (!signed.canSign()) {
        throw Errors.noSigningKey();
      }
      // The check takes long, and any change of users or roles meanwhile would make the token
      // stale.
      look(
          call,
          new AuthQuery.Password(user),
          AuthAnswer.Password.class,
          now -> {
            if (now.hash().equals(checked.hash())) {
              answer(call, signed.sign(user, now.revision()));
            } else {
              authenticate(call, request);
            }
          });
      return;
    }
    // On behalf of nobody: a client that sends its old token needs a new one.
    call.loop()
        .replica()
        .call(
            new Request.Auth(
                new AuthCommand.AddToken(user, passwords.secret(), checked.revision())),
            call.timeoutMillis(),
            Credentials.NOBODY)
        .onSuccess(reply -> call.run(() -> added(call, request, reply)));
  }

  private void added(UnaryCall call, AuthenticateRequest request, Reply reply) {
    if (Errors.is(reply, Refusal.TOKEN_STALE)) {
      authenticate(call, request); // The password has changed since it was checked.
    } else {
      Reply.Auth added = Errors.expect(Reply.Auth.class, reply);
      answer(call, ((AuthAnswer.Token) added.answer()).token());
    }
  }

  private static void answer(UnaryCall call, String token) {
    call.reply(
        AuthenticateResponse.newBuilder().setHeader(call.responseHeader()).setToken(token).build());
  }
}
