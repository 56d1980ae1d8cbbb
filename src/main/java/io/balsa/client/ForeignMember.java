package io.balsa.client;

import io.vertx.core.json.JsonObject;

/**
 * Identifies a member of a different cluster that has come into contact with this cluster. It
 * either connected to the member whose status you read, or responded at the address of one of that
 * member's peers. The two clusters share neither data nor locks.
 *
 * @param peerClusterId the cluster ID that the foreign member uses with its peers, in lower-case
 *     hexadecimal. It equals this cluster's ID if the same initial members have bootstrapped a
 *     cluster twice
 * @param name the name that the foreign member claims; may be empty
 */
public record ForeignMember(String peerClusterId, String name) {
  static ForeignMember of(JsonObject json) {
    return new ForeignMember(json.getString("peerClusterId"), json.getString("name"));
  }
}
