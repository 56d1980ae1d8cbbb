package io.balsa.cli;

import io.balsa.config.BadSettingException;

/**
 * The user of a command, if the cluster has users.
 *
 * @param name empty for no user
 */
record User(String name, String password) {
  static final User NOBODY = new User("", "");

  /** For errors of requests that need a user. */
  static final String HINT = ": log in with --user";

  /** Asks for a password. */
  interface Prompt {
    /** The password; null if nobody can be asked. */
    String password(String name);
  }

  /**
   * The user that a flag or variable names.
   *
   * @param origin of the text
   * @param text {@code NAME:PASSWORD}, or {@code NAME} and {@code prompt} asks for the password;
   *     empty or null for no user
   */
  static User of(String origin, String text, Prompt prompt) throws BadSettingException {
    if (text == null || text.isEmpty()) {
      return NOBODY;
    }
    int colon = text.indexOf(':');
    String name = colon < 0 ? text : text.substring(0, colon);
    if (name.isEmpty()) {
      throw BadSettingException.of(origin, "", "must be NAME or NAME:PASSWORD");
    }
    String password = colon < 0 ? prompt.password(name) : text.substring(colon + 1);
    if (password == null) {
      throw BadSettingException.of(
          origin,
          name,
          "must be NAME:PASSWORD, because there is no terminal to ask for the password");
    }
    return new User(name, password);
  }

  @Override
  public String toString() {
    return name; // And never the password.
  }
}
