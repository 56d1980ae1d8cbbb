package io.balsa.member;

import io.balsa.storage.Identity;
import io.balsa.verticle.peer.ClusterDescription;
import io.vertx.core.Future;

/** How a member with an empty data directory becomes a member of its cluster. */
interface Joining {
  /** The ids of this member and its cluster. Fails with a message for people if it may not join. */
  Future<Identity> identity();

  /** The cluster as a present member describes it, for a member that is not a founder. */
  Future<ClusterDescription> cluster();
}
