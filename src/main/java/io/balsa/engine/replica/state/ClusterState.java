package io.balsa.engine.replica.state;

import io.balsa.data.ByteReader;
import io.balsa.data.ByteWriter;
import io.balsa.data.MalformedException;
import io.balsa.data.OtherVersionException;
import io.balsa.engine.ClusterVersion;
import io.balsa.engine.Lineage;
import io.balsa.engine.MachineEntry;
import io.balsa.engine.membership.Membership;
import io.balsa.mvcc.WorkLimits;
import java.util.Collections;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * What the members have agreed on about their cluster, through the log. Part of the replicated
 * state; in snapshots from cluster version 3 on, before which it holds nothing.
 */
public final class ClusterState {
  private static final long UNKNOWN_SHARE_BYTES = 32 << 20; // Until a member has told its own.
  private static final long EPOCH_MILLIS = 1_735_689_600_000L;
  private static final long REVISIONS_PER_MILLI = 1_000;

  private int version = ClusterVersion.FIRST;
  private boolean awaitsHistory;
  private long historyId; // 0 if the cluster began empty in manual mode, or has yet to draw one.
  private Lineage lineage = Lineage.NONE;
  // By member.
  private final SortedMap<Long, Long> indexBytesMax = new TreeMap<>();
  private final SortedMap<Long, Long> divergedSince = new TreeMap<>();
  // By machine, from cluster version 4 on.
  private final SortedMap<String, MachineEntry.Link> lastOutcomes = new TreeMap<>();
  private final SortedMap<String, MachineEntry.Trial> trials = new TreeMap<>();

  /**
   * Where a restored history begins at this time of day: the microseconds since 2025. That is above
   * all that earlier restores have given out, and below 2^53, where JSON numbers stop being exact.
   */
  public static long revisionAt(long clockMillis) {
    return (clockMillis - EPOCH_MILLIS) * REVISIONS_PER_MILLI;
  }

  /**
   * How a cluster begins whose first leader must choose its first revision.
   *
   * @param clusterId for clients; 0 if its first leader must draw one, because another cluster may
   *     have its founding id
   */
  public record Beginning(int version, long clusterId, Lineage lineage) {}

  /** Makes this the state of a cluster whose first leader begins its history. */
  public void awaitHistory(Beginning beginning) {
    version = beginning.version();
    awaitsHistory = true;
    historyId = beginning.clusterId();
    lineage = version >= ClusterVersion.LINEAGE ? beginning.lineage() : Lineage.NONE;
  }

  public Lineage lineage() {
    return lineage;
  }

  public int version() {
    return version;
  }

  /** Whether the version has risen above {@link ClusterVersion#FIRST}. */
  public boolean isVersioned() {
    return version > ClusterVersion.FIRST;
  }

  /** Whether only the leader runs the application's code. */
  public boolean hasOutcomes() {
    return version >= ClusterVersion.OUTCOMES;
  }

  /** For the long answers of all sessions: a quarter of the smallest index share. */
  long longAnswerBytesMax() {
    long share =
        indexBytesMax.isEmpty() ? UNKNOWN_SHARE_BYTES : Collections.min(indexBytesMax.values());
    return hasOutcomes() ? share / 4 : Long.MAX_VALUE;
  }

  WorkLimits workLimits() {
    return isVersioned() ? WorkLimits.WRITES : WorkLimits.NONE;
  }

  /**
   * Raises the version; it never falls.
   *
   * @throws OtherVersionException if this release does not know it
   */
  void raise(long to) throws OtherVersionException {
    if (to > ClusterVersion.LATEST) {
      throw new OtherVersionException(to, ClusterVersion.LATEST);
    }
    version = (int) Math.max(version, to);
  }

  /** Whether it was restored, and must not give out revisions yet. */
  public boolean awaitsHistory() {
    return awaitsHistory;
  }

  public boolean isRestored() {
    return awaitsHistory || historyId != 0;
  }

  void beginHistory(long id) {
    awaitsHistory = false;
    historyId = id;
  }

  /**
   * The id that clients see. Members know each other by {@code foundingId}, which offline restores
   * of one file share.
   */
  public long clusterId(long foundingId) {
    return historyId == 0 ? foundingId : historyId;
  }

  /** The index share that each member has told. */
  public Map<Long, Long> indexBytesMax() {
    return indexBytesMax;
  }

  /** The members that found their state to differ from the majority's, and at which index. */
  public Map<Long, Long> divergedSince() {
    return divergedSince;
  }

  /** The predecessor that a machine's next outcome must name. */
  public MachineEntry.Link lastOutcome(String machine) {
    return lastOutcomes.getOrDefault(machine, MachineEntry.Link.after(0));
  }

  void setLastOutcome(String machine, MachineEntry.Link link) {
    lastOutcomes.put(machine, link);
  }

  /** A machine's last trial; null for none. */
  public MachineEntry.Trial trial(String machine) {
    return trials.get(machine);
  }

  void setTrial(MachineEntry.Trial trial) {
    trials.put(trial.machine(), trial);
  }

  void forgetMachine(String machine) {
    lastOutcomes.remove(machine);
    trials.remove(machine);
  }

  /** Forgets what concerns others than the members. */
  void keep(Membership membership) {
    Set<Long> members = membership.members().keySet();
    indexBytesMax.keySet().retainAll(members);
    divergedSince.keySet().retainAll(members);
    indexBytesMax.keySet().removeAll(membership.roster().absent()); // Each tells it again.
  }

  void encode(ByteWriter writer) {
    writer.varint(version).bool(awaitsHistory).fixed64(historyId);
    encode(indexBytesMax, writer);
    encode(divergedSince, writer);
    if (hasOutcomes()) {
      writer.varint(lastOutcomes.size());
      lastOutcomes.forEach(
          (machine, link) -> writer.text(machine).varint(link.term()).varint(link.sequence()));
      writer.varint(trials.size());
      trials.forEach(
          (machine, trial) -> writer.text(machine).bytes(trial.due()).varint(trial.attempts()));
    }
    if (version >= ClusterVersion.LINEAGE) {
      lineage.encode(writer);
    }
  }

  private static void encode(Map<Long, Long> byMember, ByteWriter writer) {
    writer.varint(byMember.size());
    byMember.forEach((member, value) -> writer.fixed64(member).varint(value));
  }

  static ClusterState decode(ByteReader reader) throws MalformedException {
    ClusterState state = new ClusterState();
    state.raise(reader.varint());
    state.awaitsHistory = reader.bool();
    state.historyId = reader.fixed64();
    decode(state.indexBytesMax, reader);
    decode(state.divergedSince, reader);
    if (state.hasOutcomes()) {
      for (int left = reader.count(3); left > 0; left--) {
        state.setLastOutcome(
            reader.text(), new MachineEntry.Link(reader.varint(), reader.varint()));
      }
      for (int left = reader.count(3); left > 0; left--) {
        state.setTrial(new MachineEntry.Trial(reader.text(), reader.bytes(), reader.varint()));
      }
    }
    if (state.version >= ClusterVersion.LINEAGE) {
      state.lineage = Lineage.decode(reader);
    }
    return state;
  }

  private static void decode(Map<Long, Long> byMember, ByteReader reader)
      throws MalformedException {
    for (int left = reader.count(Long.BYTES + 1); left > 0; left--) {
      byMember.put(reader.fixed64(), reader.varint());
    }
  }
}
