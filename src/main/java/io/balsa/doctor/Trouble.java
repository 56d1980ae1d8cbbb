package io.balsa.doctor;

/** Why a connection failed, read from what the client of either side says about it. */
enum Trouble {
  /** The certificate of the other end has ended. */
  CERTIFICATE,
  /** TLS failed for another reason. */
  TLS,
  /** Nobody listens at the address. */
  NOBODY,
  /** The process takes connections and says nothing. */
  HANGS,
  /** A machine's command holds up the member, and the login with it. */
  STUCK,
  /** The process belongs to another cluster. */
  FOREIGN,
  OTHER;

  static Trouble of(String reason) {
    if (reason.equals(ClusterFacts.Silence.STUCK)) {
      return STUCK;
    }
    if (reason.contains("cluster id mismatch")) {
      return FOREIGN;
    }
    if (reason.contains("certificate has expired") || reason.contains("certificate_expired")) {
      return CERTIFICATE;
    }
    if (reason.contains("certificate") || reason.contains("TLS")) {
      return TLS;
    }
    if (reason.contains("cannot connect") || reason.contains("Connection refused")) {
      return NOBODY;
    }
    return reason.contains("timed out") ? HANGS : OTHER;
  }
}
