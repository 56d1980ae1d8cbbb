package io.balsa.gauges;

import io.balsa.client.MemberStatus;
import io.balsa.gauges.GaugeSampler.Sample;
import io.vertx.core.json.JsonObject;
import java.time.Duration;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.IntSupplier;
import java.util.function.Supplier;
import java.util.function.ToDoubleFunction;

/** Defines the gauges that report a member's status, and how often they are sampled. */
public final class StatusGauges implements GaugeSampler.Source {
  private static final Duration MEMBER_INTERVAL = Duration.ofSeconds(1);
  // This is longer, because a cluster may have many clients.
  private static final Duration CLIENT_INTERVAL = Duration.ofSeconds(5);

  private final Supplier<String> reader;
  private final Duration interval;
  private final Map<GaugeDefinition, ToDoubleFunction<MemberStatus>> gauges = new LinkedHashMap<>();

  private StatusGauges(Supplier<String> reader, IntSupplier badValues, boolean isMember) {
    this.reader = reader;
    this.interval = isMember ? MEMBER_INTERVAL : CLIENT_INTERVAL;
    define(
        "balsa.has.leader",
        "1 if the member knows a leader",
        status -> status.leaderId() != null ? 1 : 0);
    if (isMember) {
      define(
          "balsa.is.leader",
          "1 if the member leads",
          status -> status.id().equals(status.leaderId()) ? 1 : 0);
    }
    define(
        "balsa.term",
        "Raft term, which grows with each election",
        status -> number(status.toJson(), "term"));
    define(
        "balsa.revision", "Revision of the store", status -> number(status.toJson(), "revision"));
    define("balsa.keys", "Keys in the store", status -> number(status, "store", "keys"));
    define(
        "balsa.quota.usage",
        "Live data as a fraction of the quota",
        status -> number(status, "store", "liveBytes") / number(status, "store", "quotaBytes"));
    define(
        "balsa.failures.tolerated",
        "Voters that may still fail without a loss of quorum; -1 if the member reaches no quorum",
        status -> number(status.toJson(), "failuresTolerated"));
    define(
        "balsa.silent.members",
        "Voters and learners that the member does not reach",
        status -> count(status, status.silentMembers()));
    define(
        "balsa.foreign.members",
        "Members of other clusters that were recently in contact with the member",
        status -> count(status, status.foreignMembers()));
    define(
        "balsa.backup.last.timestamp",
        "Time of the last good scheduled backup, in seconds since 1970",
        StatusGauges::lastBackupSeconds);
    define(
        "balsa.backup.failures",
        "Failed attempts of the member to write a scheduled backup",
        status -> number(status, "backups", "failures"));
    define("balsa.warnings", "Problems that need an operator", status -> status.warnings().size());
    define(
        "balsa.values.bad",
        "Typed values that this instance observes and cannot read",
        _ -> badValues.getAsInt());
  }

  /**
   * Creates a sampler of the status gauges.
   *
   * @param reader returns the JSON document of {@code GET /v1/status}; it may block
   * @param badValues returns how many of the typed values that the application observes are bad
   * @param isMember whether the status is always that of the member in this process
   */
  public static GaugeSampler sampler(
      Supplier<String> reader, IntSupplier badValues, boolean isMember) {
    return new GaugeSampler(
        "balsa-metrics", new StatusGauges(reader, badValues, isMember), System::nanoTime);
  }

  private void define(String name, String description, ToDoubleFunction<MemberStatus> value) {
    gauges.put(new GaugeDefinition(name, description), value);
  }

  private static double number(MemberStatus status, String section, String field) {
    return number(status.toJson().getJsonObject(section, new JsonObject()), field);
  }

  /** Returns NaN if the member does not report the field. */
  private static double number(JsonObject json, String field) {
    return json.getDouble(field, Double.NaN);
  }

  /** Returns NaN if the member's release reports no redundancy, because 0 would look healthy. */
  private static double count(MemberStatus status, List<?> members) {
    return status.failuresTolerated().isPresent() ? members.size() : Double.NaN;
  }

  private static double lastBackupSeconds(MemberStatus status) {
    double millis = number(status, "backups", "lastMillis");
    return millis > 0 ? Math.floor(millis / 1_000) : Double.NaN;
  }

  @Override
  public Collection<GaugeDefinition> permanentGauges() {
    return gauges.keySet();
  }

  @Override
  public Sample read() {
    MemberStatus status = new MemberStatus(new JsonObject(reader.get()));
    Map<GaugeDefinition, Double> values = new LinkedHashMap<>();
    gauges.forEach((gauge, value) -> values.put(gauge, value.applyAsDouble(status)));
    return new Sample(values, interval);
  }

  @Override
  public Duration retryInterval(RuntimeException failure) {
    return interval;
  }
}
