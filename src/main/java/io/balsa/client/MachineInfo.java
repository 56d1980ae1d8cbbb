package io.balsa.client;

import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.util.List;

/**
 * A state machine, as known to the member that answered.
 *
 * @param version the one that the cluster runs; 0 if the machine is not active
 * @param installed the versions that this member has, in ascending order
 * @param waitingFor the members that have not reported the newest of these, while it is not active
 */
public record MachineInfo(
    String name, int version, List<Integer> installed, List<String> waitingFor) {
  /** Copies the lists. */
  public MachineInfo {
    installed = List.copyOf(installed);
    waitingFor = List.copyOf(waitingFor);
  }

  /** Reads what {@link #toJson} wrote. */
  public MachineInfo(JsonObject json) {
    this(
        json.getString("name"),
        json.getInteger("version"),
        json.getJsonArray("installed").stream().map(each -> ((Number) each).intValue()).toList(),
        JsonFields.texts(json, "waitingFor"));
  }

  /** All fields. */
  public JsonObject toJson() {
    return new JsonObject()
        .put("name", name)
        .put("version", version)
        .put("installed", new JsonArray(installed).copy())
        .put("waitingFor", new JsonArray(waitingFor).copy());
  }
}
