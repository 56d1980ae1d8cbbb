package io.balsa.client;

import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.util.List;

/**
 * A state machine, as known to the responding member.
 *
 * @param version the version that the cluster runs; 0 if the machine is not active
 * @param installed the versions installed on this member, in ascending order
 * @param waitingFor the members that have not reported the newest installed version, while that
 *     version is not active
 */
public record MachineInfo(
    String name, int version, List<Integer> installed, List<String> waitingFor) {
  /** Creates an instance with immutable copies of the lists. */
  public MachineInfo {
    installed = List.copyOf(installed);
    waitingFor = List.copyOf(waitingFor);
  }

  /** Creates an instance from the JSON form that {@link #toJson} returns. */
  public MachineInfo(JsonObject json) {
    this(
        json.getString("name"),
        json.getInteger("version"),
        json.getJsonArray("installed").stream().map(each -> ((Number) each).intValue()).toList(),
        JsonFields.texts(json, "waitingFor"));
  }

  /** Returns the JSON form. */
  public JsonObject toJson() {
    return new JsonObject()
        .put("name", name)
        .put("version", version)
        .put("installed", new JsonArray(installed).copy())
        .put("waitingFor", new JsonArray(waitingFor).copy());
  }
}
