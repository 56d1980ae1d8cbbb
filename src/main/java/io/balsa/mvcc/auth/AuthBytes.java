package io.balsa.mvcc.auth;

import io.balsa.mvcc.auth.AuthState.User;
import java.util.List;

/**
 * Estimates how much heap memory users, roles and permissions occupy. Each character counts as two
 * bytes.
 */
final class AuthBytes {
  private static final int ENTRY_BYTES = 128; // The overhead of a map entry, a record and a list.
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

  /**
   * Returns the most bytes that a command can add, or 0 if the command must be accepted regardless
   * of memory use.
   */
  static long growth(AuthCommand command) {
    return switch (command) {
      case AuthCommand.UserAdd add -> ENTRY_BYTES + of(add.name()) + of(add.hash());
      // A bcrypt hash has 60 characters, so an ordinary password change is always accepted.
      case AuthCommand.UserChangePassword change ->
          change.hash().length() > ENTRY_BYTES ? of(change.hash()) : 0;
      case AuthCommand.UserGrantRole grant -> of(grant.role());
      case AuthCommand.RoleAdd add -> ofRole(add.name(), List.of());
      case AuthCommand.RoleGrant grant -> of(grant.permission());
      case AuthCommand.Enable _,
          AuthCommand.Disable _,
          AuthCommand.UserDelete _,
          AuthCommand.UserRevokeRole _,
          AuthCommand.RoleDelete _,
          AuthCommand.RoleRevoke _,
          AuthCommand.AddToken _ ->
          0;
    };
  }
}
