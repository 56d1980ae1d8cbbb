package io.balsa.mvcc.auth;

import io.balsa.mvcc.auth.AuthState.User;
import java.util.List;

/** Estimates the heap of users and roles. A character counts as two bytes. */
final class AuthBytes {
  private static final int ENTRY_BYTES = 128; // In a map, with a record and a list.
  private static final int TEXT_BYTES = 48;
  private static final long PERMISSION_BYTES = 128;

  private AuthBytes() {}

  static long ofUser(String name, User user) {
    return ENTRY_BYTES
        + of(name)
        + of(user.hash())
        + user.roles().stream().mapToLong(AuthBytes::of).sum();
  }

  static long ofRole(String name, List<Permission> permissions) {
    return ENTRY_BYTES + of(name) + of(permissions);
  }

  static long of(List<Permission> permissions) {
    return permissions.stream().mapToLong(AuthBytes::of).sum();
  }

  private static long of(Permission permission) {
    return PERMISSION_BYTES + permission.keys().key().length() + permission.keys().end().length();
  }

  private static long of(String text) {
    return TEXT_BYTES + 2L * text.length();
  }

  /** What a command adds at most; 0 if it must be taken however much there is. */
  static long growth(AuthCommand command) {
    if (command instanceof AuthCommand.UserAdd add) {
      return ENTRY_BYTES + of(add.name()) + of(add.hash());
    }
    if (command instanceof AuthCommand.UserChangePassword change) {
      return change.hash().length() > ENTRY_BYTES ? of(change.hash()) : 0; // Bcrypt has 60.
    }
    if (command instanceof AuthCommand.UserGrantRole grant) {
      return of(grant.role());
    }
    if (command instanceof AuthCommand.RoleAdd add) {
      return ofRole(add.name(), List.of());
    }
    return command instanceof AuthCommand.RoleGrant grant ? of(grant.permission()) : 0;
  }
}
