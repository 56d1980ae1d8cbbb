package io.balsa.jdk;

import io.balsa.client.MemberStatus;
import io.vertx.core.json.JsonObject;

/** Lets tests in other packages create a {@link Status} from JSON. */
public final class StatusAccess {
  private StatusAccess() {}

  public static Status of(JsonObject json) {
    return new Status(new MemberStatus(json));
  }
}
