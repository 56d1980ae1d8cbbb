package io.balsa.doctor;

import java.util.regex.Pattern;

/** Why a connection failed, read from what the client of either side says about it. */
enum Trouble {
  /** The certificate of the other end has ended. */
  CERTIFICATE,
  /** The two ends disagree on TLS, the cluster secret or their certificates. */
  TLS,
  /** Nobody listens at the address. */
  NOBODY,
  /** The process takes connections and says nothing. */
  HANGS,
  /** A machine's command holds up the member, and the login with it. */
  STUCK,
  /** The member runs, but has no leader and so logs nobody in. */
  LEADERLESS,
  /** The process belongs to another cluster. */
  FOREIGN,
  OTHER;

  // Whole words only: a reason may name a host, such as secrets-0.
  private static final Pattern OF_TLS =
      Pattern.compile(
          "(?<![-./a-z])(certificates?|TLS|secrets?|expect https)(?![-./a-z])|refused by the other end");

  static Trouble of(String reason) {
    if (reason.equals(ClusterFacts.Silence.LEADERLESS)) {
      return LEADERLESS;
    }
    if (reason.equals(ClusterFacts.Silence.STUCK)) {
      return STUCK;
    }
    if (reason.contains("cluster id mismatch")) {
      return FOREIGN;
    }
    if (reason.contains("certificate has expired") || reason.contains("certificate_expired")) {
      return CERTIFICATE;
    }
    if (OF_TLS.matcher(reason).find()) {
      return TLS;
    }
    if (reason.contains("cannot connect") || reason.contains("Connection refused")) {
      return NOBODY;
    }
    return reason.contains("timed out") ? HANGS : OTHER;
  }
}
