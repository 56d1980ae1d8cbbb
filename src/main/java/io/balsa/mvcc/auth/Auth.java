package io.balsa.mvcc.auth;

import io.balsa.data.ByteReader;
import io.balsa.data.ByteWriter;
import io.balsa.data.Fnv1a;
import io.balsa.data.InvariantException;
import io.balsa.data.MalformedException;
import io.balsa.data.Refusal;
import io.balsa.mvcc.auth.AuthState.User;
import io.balsa.mvcc.command.KeyRange;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * Users, roles and whether they are enforced: the state that the log describes.
 *
 * <p>Each change raises the auth revision, which is 1 in the beginning. A refusal leaves everything
 * as it was.
 */
public final class Auth {
  /** The name of the user and of the role that may do everything. */
  public static final String ROOT = "root";

  private static final AuthAnswer DONE = new AuthAnswer.Done();

  private static final Ranges NO_KEYS = new Ranges(List.of());

  private static final long GRANTED_BYTES_MIN = 1 << 20;

  private record Granted(Ranges read, Ranges write) {}

  private final TreeMap<String, User> users = new TreeMap<>();
  private final TreeMap<String, List<Permission>> roles = new TreeMap<>();
  private final Map<String, Granted> granted = new HashMap<>(); // By user; only looked up.
  private boolean enabled;
  private long revision = 1;
  private long tokensFrom; // As of a user, for all of them.
  private long hash;
  private long bytes; // Of users and roles.
  private long grantedBytes;

  /** No users and no roles. */
  public Auth() {}

  /** Goes on with what was there before. */
  public Auth(AuthState state) {
    state.users().forEach(this::setUser);
    state.roles().forEach(this::setRole);
    enabled = state.enabled();
    revision = state.revision();
    tokensFrom = state.tokensFrom();
    hash = state.hash();
  }

  /** Whether permissions are enforced. */
  public boolean isEnabled() {
    return enabled;
  }

  /** The estimated heap, in bytes, with the room to cache what each user is granted. */
  public long heapBytes() {
    return 2 * bytes;
  }

  /** By how much a command can enlarge {@link #heapBytes}. */
  public static long growth(AuthCommand command) {
    return 2 * AuthBytes.growth(command);
  }

  /** How often the state was changed, and 1. */
  public long revision() {
    return revision;
  }

  /** Over all changes: equal wherever the same log was applied, 0 before the first. */
  public long stateHash() {
    return hash;
  }

  /**
   * Applies the next command of the log.
   *
   * @param index of its entry
   */
  public AuthAnswer apply(AuthCommand command, Credentials by, long index) {
    if (command instanceof AuthCommand.AddToken token) {
      return addToken(token, index);
    }
    Refusal refusal = checkAdmin(by);
    if (refusal == null) {
      refusal = change(command);
    }
    return refusal == null ? DONE : new AuthAnswer.Refused(refusal);
  }

  private AuthAnswer addToken(AuthCommand.AddToken token, long index) {
    User user = users.get(token.user());
    Refusal refusal = null;
    if (!enabled) {
      refusal = Refusal.NOT_ENABLED;
    } else if (user == null) {
      refusal = Refusal.AUTHENTICATION_FAILED;
    } else if (token.revision() < Math.max(user.tokensFrom(), tokensFrom)) {
      refusal = Refusal.TOKEN_STALE; // The password may be another now: it is checked anew.
    }
    return refusal == null
        ? new AuthAnswer.Token(token.secret() + "." + index, token.user(), revision)
        : new AuthAnswer.Refused(refusal);
  }

  private Refusal change(AuthCommand command) {
    return switch (command) {
      case AuthCommand.Enable _ -> enable(command);
      case AuthCommand.Disable _ -> disable(command);
      case AuthCommand.UserAdd add -> addUser(add);
      case AuthCommand.UserDelete delete -> deleteUser(delete);
      case AuthCommand.UserChangePassword change -> changePassword(change);
      case AuthCommand.UserGrantRole grant -> grantRole(grant);
      case AuthCommand.UserRevokeRole revoke -> revokeRole(revoke);
      case AuthCommand.RoleAdd add -> addRole(add);
      case AuthCommand.RoleDelete delete -> deleteRole(delete);
      case AuthCommand.RoleGrant grant -> grant(grant);
      case AuthCommand.RoleRevoke revoke -> revoke(revoke);
      case AuthCommand.AddToken _ ->
          throw new InvariantException("a login changes no user or role");
    };
  }

  /** As in etcd, enabling takes no revision. */
  private Refusal enable(AuthCommand command) {
    if (enabled) {
      return null;
    }
    User root = users.get(ROOT);
    if (root == null) {
      return Refusal.ROOT_USER_MISSING;
    }
    if (!root.roles().contains(ROOT)) {
      return Refusal.ROOT_ROLE_MISSING;
    }
    enabled = true;
    note(command);
    return null;
  }

  private Refusal disable(AuthCommand command) {
    if (enabled) {
      enabled = false;
      changed(command);
      tokensFrom = revision;
    }
    return null;
  }

  private Refusal addUser(AuthCommand.UserAdd add) {
    if (add.name().isEmpty()) {
      return Refusal.USER_EMPTY;
    }
    if (users.containsKey(add.name())) {
      return Refusal.USER_EXISTS;
    }
    changed(add);
    setUser(add.name(), new User(add.hash(), add.noPassword(), List.of(), revision));
    return null;
  }

  private Refusal deleteUser(AuthCommand.UserDelete delete) {
    if (enabled && delete.name().equals(ROOT)) {
      return Refusal.INVALID_MANAGEMENT;
    }
    if (setUser(delete.name(), null) == null) {
      return Refusal.USER_NOT_FOUND;
    }
    changed(delete);
    return null;
  }

  private Refusal changePassword(AuthCommand.UserChangePassword change) {
    User user = users.get(change.name());
    if (user == null) {
      return Refusal.USER_NOT_FOUND;
    }
    changed(change);
    setUser(change.name(), new User(change.hash(), user.noPassword(), user.roles(), revision));
    return null;
  }

  private Refusal grantRole(AuthCommand.UserGrantRole grant) {
    User user = users.get(grant.user());
    if (user == null) {
      return Refusal.USER_NOT_FOUND;
    }
    // The role root need not be there to be granted.
    if (!grant.role().equals(ROOT) && !roles.containsKey(grant.role())) {
      return Refusal.ROLE_NOT_FOUND;
    }
    if (!user.roles().contains(grant.role())) {
      TreeSet<String> all = new TreeSet<>(user.roles());
      all.add(grant.role());
      setUser(grant.user(), withRoles(user, all));
      changed(grant);
    }
    return null;
  }

  private Refusal revokeRole(AuthCommand.UserRevokeRole revoke) {
    if (enabled && revoke.user().equals(ROOT) && revoke.role().equals(ROOT)) {
      return Refusal.INVALID_MANAGEMENT;
    }
    User user = users.get(revoke.user());
    if (user == null) {
      return Refusal.USER_NOT_FOUND;
    }
    if (!user.roles().contains(revoke.role())) {
      return Refusal.ROLE_NOT_GRANTED;
    }
    takeRole(revoke.user(), revoke.role());
    changed(revoke);
    return null;
  }

  private void takeRole(String name, String role) {
    User user = users.get(name);
    TreeSet<String> left = new TreeSet<>(user.roles());
    if (left.remove(role)) {
      setUser(name, withRoles(user, left));
    }
  }

  private static User withRoles(User user, TreeSet<String> roles) {
    return new User(user.hash(), user.noPassword(), List.copyOf(roles), user.tokensFrom());
  }

  private Refusal addRole(AuthCommand.RoleAdd add) {
    if (add.name().isEmpty()) {
      return Refusal.ROLE_EMPTY;
    }
    if (roles.containsKey(add.name())) {
      return Refusal.ROLE_EXISTS;
    }
    setRole(add.name(), List.of());
    changed(add);
    return null;
  }

  private Refusal deleteRole(AuthCommand.RoleDelete delete) {
    if (enabled && delete.name().equals(ROOT)) {
      return Refusal.INVALID_MANAGEMENT;
    }
    if (setRole(delete.name(), null) == null) {
      return Refusal.ROLE_NOT_FOUND;
    }
    List.copyOf(users.keySet()).forEach(user -> takeRole(user, delete.name()));
    changed(delete);
    return null;
  }

  /** As in etcd, only the first permission of its key is replaced, if it is for the same range. */
  private Refusal grant(AuthCommand.RoleGrant grant) {
    List<Permission> before = roles.get(grant.role());
    if (before == null) {
      return Refusal.ROLE_NOT_FOUND;
    }
    KeyRange keys = grant.permission().keys();
    List<Permission> after = new ArrayList<>(before);
    int first = 0;
    while (first < after.size() && after.get(first).keys().key().compareTo(keys.key()) < 0) {
      first++;
    }
    if (first < after.size() && after.get(first).keys().equals(keys)) {
      after.set(first, grant.permission());
    } else {
      after.add(grant.permission());
      after.sort(Comparator.comparing(permission -> permission.keys().key()));
    }
    setRole(grant.role(), List.copyOf(after));
    changed(grant);
    return null;
  }

  private Refusal revoke(AuthCommand.RoleRevoke revoke) {
    List<Permission> before = roles.get(revoke.role());
    if (before == null) {
      return Refusal.ROLE_NOT_FOUND;
    }
    List<Permission> left =
        before.stream().filter(each -> !each.keys().equals(revoke.keys())).toList();
    if (left.size() == before.size()) {
      return Refusal.PERMISSION_NOT_GRANTED;
    }
    setRole(revoke.role(), left);
    changed(revoke);
    return null;
  }

  /** Replaces a user, or with null removes it; returns the earlier one. */
  private User setUser(String name, User user) {
    User before = user == null ? users.remove(name) : users.put(name, user);
    bytes += user == null ? 0 : AuthBytes.ofUser(name, user);
    bytes -= before == null ? 0 : AuthBytes.ofUser(name, before);
    return before;
  }

  /** The same for a role. */
  private List<Permission> setRole(String name, List<Permission> role) {
    List<Permission> before = role == null ? roles.remove(name) : roles.put(name, role);
    bytes += role == null ? 0 : AuthBytes.ofRole(name, role);
    bytes -= before == null ? 0 : AuthBytes.ofRole(name, before);
    return before;
  }

  private void forgetGranted() {
    granted.clear();
    grantedBytes = 0;
  }

  private void changed(AuthCommand command) {
    revision++;
    forgetGranted();
    note(command);
  }

  private void note(AuthCommand command) {
    ByteWriter bytes = new ByteWriter(64);
    AuthCodec.encode(command, bytes);
    hash = Fnv1a.extend(hash, bytes.toArray());
  }

  // ---- Questions

  /** Answers; a refusal where who asks may not know. */
  public AuthAnswer answer(AuthQuery query, Credentials by) {
    Refusal refusal = query instanceof AuthQuery.Password ? null : checkAdmin(by);
    if (refusal != null && !isOwn(query, by)) {
      return new AuthAnswer.Refused(refusal);
    }
    return switch (query) {
      case AuthQuery.Password password -> password(password.user());
      case AuthQuery.Status _ -> new AuthAnswer.Status(enabled, revision);
      case AuthQuery.Users _ -> new AuthAnswer.Names(List.copyOf(users.keySet()));
      case AuthQuery.Roles _ -> new AuthAnswer.Names(List.copyOf(roles.keySet()));
      case AuthQuery.User of -> {
        User user = users.get(of.name());
        yield user == null
            ? new AuthAnswer.Refused(Refusal.USER_NOT_FOUND)
            : new AuthAnswer.Names(user.roles());
      }
      case AuthQuery.Role of -> {
        List<Permission> permissions = roles.get(of.name());
        yield permissions == null
            ? new AuthAnswer.Refused(Refusal.ROLE_NOT_FOUND)
            : new AuthAnswer.Permissions(permissions);
      }
      case AuthQuery.Admin _ -> DONE;
    };
  }

  /** The heap that an answer takes for itself. It shares names and permissions with the state. */
  public long answerBytes(AuthQuery query) {
    if (query instanceof AuthQuery.Users) {
      return (long) users.size() * Long.BYTES;
    }
    return query instanceof AuthQuery.Roles ? (long) roles.size() * Long.BYTES : 0;
  }

  private AuthAnswer password(String name) {
    if (!enabled) {
      return new AuthAnswer.Refused(Refusal.NOT_ENABLED);
    }
    User user = users.get(name);
    String hash = user == null || user.noPassword() ? "" : user.hash();
    return new AuthAnswer.Password(hash, revision);
  }

  /** Users may look at themselves, and at the roles that they have. */
  private boolean isOwn(AuthQuery query, Credentials by) {
    if (!by.isUser() || !isGood(by)) {
      return false;
    }
    if (query instanceof AuthQuery.User user) {
      return user.name().equals(by.name());
    }
    User self = users.get(by.name());
    return query instanceof AuthQuery.Role role
        && self != null
        && self.roles().contains(role.name());
  }

  /** Whether a token of a user was not made void since it was made. */
  public boolean isGood(Credentials by) {
    User user = users.get(by.name());
    return by.kind() != Credentials.Kind.USER
        || (user != null && by.revision() >= Math.max(user.tokensFrom(), tokensFrom));
  }

  /**
   * Why the caller is a stranger, or null; null also where nothing is enforced. A signed token may
   * be older than the last change of users: a stream that keeps leases outlives many changes.
   */
  public Refusal checkUser(Credentials by) {
    if (!enabled || by.kind() == Credentials.Kind.TRUSTED) {
      return null;
    }
    if (!by.isUser()) {
      return Refusal.NO_CREDENTIALS;
    }
    // A certificate may name somebody without permissions, who is no user here.
    boolean exists = by.isConnected() || users.containsKey(by.name());
    return exists && isGood(by) ? null : Refusal.TOKEN_INVALID;
  }

  /** Why who asks has not the role root, or null; null also where nothing is enforced. */
  public Refusal checkAdmin(Credentials by) {
    if (!enabled || by.kind() == Credentials.Kind.TRUSTED) {
      return null;
    }
    if (!by.isUser()) {
      return Refusal.NO_CREDENTIALS;
    }
    if (!isGood(by)) {
      return Refusal.TOKEN_INVALID;
    }
    return isRoot(by.name()) ? null : Refusal.PERMISSION_DENIED;
  }

  /** Why who asks may not, or null; null also where nothing is enforced. */
  Refusal check(Credentials by, KeyRange keys, Permission.Type wanted) {
    if (!enabled || by.kind() == Credentials.Kind.TRUSTED) {
      return null;
    }
    if (!by.isUser()) {
      return Refusal.NO_CREDENTIALS;
    }
    if (by.kind() == Credentials.Kind.CLAIM && by.revision() < revision) {
      return Refusal.TOKEN_STALE;
    }
    if (!isGood(by)) {
      return Refusal.TOKEN_INVALID;
    }
    return isGranted(by.name(), keys, wanted) ? null : Refusal.PERMISSION_DENIED;
  }

  /** Whether the user has it now, however old what it is known by. */
  boolean isGranted(String name, KeyRange keys, Permission.Type wanted) {
    return isRoot(name) || grantedRanges(name, wanted).contains(keys);
  }

  /** Returns the keys on which a user's roles grant a permission. The role root adds none. */
  Ranges grantedRanges(String name, Permission.Type wanted) {
    if (!users.containsKey(name)) {
      return NO_KEYS;
    }
    Granted all = granted.get(name);
    if (all == null) {
      all = granted(name);
      granted.put(name, all);
    }
    return wanted == Permission.Type.READ ? all.read() : all.write();
  }

  private boolean isRoot(String name) {
    User user = users.get(name);
    return user != null && user.roles().contains(ROOT);
  }

  private Granted granted(String name) {
    List<Permission> all =
        users.get(name).roles().stream()
            .flatMap(role -> roles.getOrDefault(role, List.of()).stream())
            .toList();
    if (grantedBytes > Math.max(bytes, GRANTED_BYTES_MIN)) { // Each user may have all roles.
      forgetGranted();
    }
    grantedBytes += AuthBytes.ofRole(name, all);
    return new Granted(ranges(all, Permission.Type.READ), ranges(all, Permission.Type.WRITE));
  }

  private static Ranges ranges(List<Permission> all, Permission.Type wanted) {
    return new Ranges(
        all.stream().filter(each -> each.type().includes(wanted)).map(Permission::keys).toList());
  }

  // ---- In snapshots

  /** All that there is, as it is now. */
  public AuthState state() {
    return new AuthState(enabled, revision, tokensFrom, hash, users, roles);
  }

  /** Writes the whole state. */
  public void encode(ByteWriter writer) {
    state().encode(writer);
  }

  /** Reads what {@link #encode} wrote. */
  public static Auth decode(ByteReader reader) throws MalformedException {
    return new Auth(AuthState.decode(reader));
  }
}
