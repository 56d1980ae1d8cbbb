package io.balsa.client.link;

import io.balsa.client.RefusedException;
import io.vertx.core.Future;
import io.vertx.core.json.JsonObject;
import java.util.List;

/**
 * Asks chosen members about themselves, without failover and without a quorum. Must be used on a
 * context. Each call has a deadline, and fails with a reason that an operator can read.
 */
public interface MemberInspector {
  /** Stands for the member in this process. */
  String LOCAL = "";

  /** The failure for an answer in another format. */
  static RefusedException notBalsa(String url) {
    return Fault.badAnswer(url + " does not respond like a Balsa member").asRefused();
  }

  /** The client URLs of the members that the link was given, or {@link #LOCAL}. */
  List<String> urls();

  /** The wall clock here, to compare those of the members with. */
  long clockMillis();

  /** The document of {@code /v1/status}. */
  Future<JsonObject> status(String url);

  /** The status of the member with this id, which the one at the URL gets from its peer port. */
  Future<JsonObject> statusOfPeer(String url, String id);

  /** The document of {@code /v1/members}. */
  Future<JsonObject> members(String url);

  /** The reasons of {@code /readyz}. Needs no user. */
  Future<List<String>> notReadyReasons(String url);
}
