package io.balsa.cost;

/** How clients reach the cluster. It has one member and no security, unless a constant says so. */
enum Setup {
  /** All clients are the member's own client. */
  EMBEDDED,
  EVENT_BUS,
  HTTP,
  /** HTTP clients, each of which uses one of three members. The first client uses a follower. */
  THREE_MEMBERS,
  /** The same with a cluster secret, so that the members use TLS among themselves. */
  PEER_TLS,
  TLS,
  /** Mutual TLS, with the certificate of the user {@code u} of {@code TestUsers}. */
  CERTIFICATE_USER,
  /** HTTP clients that log in as that user, and get the default kind of token. */
  PASSWORD_USER,
  /** The same with tokens that an RSA key signs. */
  JWT_RS256,
  /** The same with tokens that an elliptic-curve key signs. */
  JWT_ES256;

  int members() {
    return this == THREE_MEMBERS || this == PEER_TLS ? 3 : 1;
  }

  boolean hasClientTls() {
    return this == TLS || this == CERTIFICATE_USER;
  }

  boolean hasPassword() {
    return this == PASSWORD_USER || this == JWT_RS256 || this == JWT_ES256;
  }

  boolean hasUsers() {
    return hasPassword() || this == CERTIFICATE_USER;
  }
}
