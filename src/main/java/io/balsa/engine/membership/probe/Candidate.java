package io.balsa.engine.membership.probe;

import io.balsa.data.ByteReader;
import io.balsa.data.ByteWriter;
import io.balsa.data.Bytes;
import io.balsa.data.MalformedException;
import io.balsa.data.Names;
import io.balsa.engine.ClusterVersion;
import io.balsa.engine.LogSummary;
import io.balsa.engine.ManagedSettings;
import io.balsa.engine.MemberInfo;
import io.balsa.engine.PeerInput;
import io.balsa.engine.RecoveryRequest;
import io.balsa.engine.RosterEntry;
import io.balsa.engine.membership.ChangePlanner;
import io.balsa.raft.message.EntryId;
import java.util.List;
import java.util.Optional;

/**
 * Describes an instance with {@code membership=managed} that has started, but is not running as a
 * member yet. It is unrelated to a candidate in a Raft election. The instance sends this record
 * when a peer probes it with {@link PeerQuestion.Describe}. Instances compare these records to
 * decide whether and how to bootstrap a cluster.
 *
 * <p>The record also helps after a cluster has lost its majority. An operator can then rebuild the
 * cluster from one surviving member's data, which is called a recovery.
 *
 * @param self the instance, under the member ID that it has or wants
 * @param run a random number that identifies the process. It tells apart two processes that run on
 *     copies of one data directory
 * @param mayBootstrap whether the instance's settings permit a bootstrap now; that permission can
 *     expire
 * @param hasData whether the instance's data directory has held a member. If so, a cluster already
 *     exists, and no instance bootstraps
 * @param plan the bootstrap plan to which the instance agrees
 * @param backup the result of the instance's search for a backup; present if its settings ask for a
 *     restore
 * @param recovery the operator's request for a recovery, from the instance's {@code --recover}
 *     setting. The surviving member can learn of the request here, and so need not restart with
 *     that setting
 * @param node the machine that the instance runs on; empty if it is not configured
 * @param log a summary of the instance's Raft log. A restarting instance may have to wait, without
 *     voting, until it learns whether its cluster has been replaced. The summary is present only
 *     during that wait
 */
public record Candidate(
    BootstrapPlan.Founder self,
    long run,
    String token,
    int instancesMin,
    int voters,
    boolean mayBootstrap,
    boolean hasData,
    Optional<BootstrapPlan> plan,
    Optional<BackupOffer> backup,
    Optional<RecoveryRequest> recovery,
    String node,
    Optional<StoredLog> log)
    implements PeerAnswer {

  /**
   * The log of a waiting member, which the survivors compare with their own logs.
   *
   * @param isStarting whether the wait is limited, so that the member counts as a running voter
   */
  public record StoredLog(long clusterId, EntryId last, LogSummary summary, boolean isStarting) {}

  /** Describes an instance with these settings. */
  public static Candidate of(
      JoinSettings joinSettings, ManagedSettings settings, long id, long run, boolean hasData) {
    MemberInfo member = new MemberInfo(id, joinSettings.name(), joinSettings.peerUrls(), List.of());
    return new Candidate(
        new BootstrapPlan.Founder(
            member, new RosterEntry.Profile(settings.zone(), ClusterVersion.LATEST)),
        run,
        settings.token(),
        settings.instancesMin(),
        settings.voters(),
        false,
        hasData,
        Optional.empty(),
        Optional.empty(),
        settings.recovery(),
        settings.node(),
        Optional.empty());
  }

  /** Returns a copy with this permission to bootstrap and this plan. */
  public Candidate with(boolean permitted, Optional<BootstrapPlan> agreed) {
    return new Candidate(
        self,
        run,
        token,
        instancesMin,
        voters,
        permitted,
        hasData,
        agreed,
        backup,
        recovery,
        node,
        log);
  }

  public Candidate withBackup(Optional<BackupOffer> offer) {
    return new Candidate(
        self,
        run,
        token,
        instancesMin,
        voters,
        mayBootstrap,
        hasData,
        plan,
        offer,
        recovery,
        node,
        log);
  }

  public Candidate withLog(StoredLog stored) {
    return new Candidate(
        self,
        run,
        token,
        instancesMin,
        voters,
        mayBootstrap,
        hasData,
        plan,
        backup,
        recovery,
        node,
        Optional.of(stored));
  }

  /** Describes a member that reports its log, as if it ran without a leader. */
  public Optional<ClusterDescription> asSurvivor() {
    return log.map(
        stored ->
            ClusterDescription.ofStoredLog(
                stored.clusterId(),
                id(),
                List.of(self.member()),
                new PeerInput.Pulse(
                    token,
                    0,
                    false,
                    false,
                    stored.last(),
                    recovery,
                    Optional.of(stored.summary()),
                    Optional.empty())));
  }

  public long id() {
    return self.member().id();
  }

  public String name() {
    return self.member().name();
  }

  /** Returns the highest cluster version that the instance supports. */
  public int release() {
    return self.profile().release();
  }

  /** Returns whether another process has the same ID and wins the tie for it. */
  public boolean yieldsIdTo(Candidate other) {
    return other.id() == id() && other.run < run;
  }

  /**
   * Encodes the candidate for the data directory and the network. Later releases may append fields.
   */
  public Bytes encode() {
    ByteWriter writer = new ByteWriter(256);
    self.encode(writer);
    writer.fixed64(run).text(token).varint(instancesMin).varint(voters);
    writer.bool(mayBootstrap).bool(hasData).bool(plan.isPresent());
    plan.ifPresent(bootstrapPlan -> bootstrapPlan.encode(writer));
    writer.bool(backup.isPresent());
    backup.ifPresent(offer -> offer.encode(writer));
    writer.text(recovery.map(RecoveryRequest::toString).orElse(""));
    Optional<BackupOffer.RankingInfo> ranking = backup.flatMap(BackupOffer::ranking);
    if (!node.isEmpty() || ranking.isPresent() || log.isPresent()) {
      writer.text(node).bool(ranking.isPresent());
      ranking.ifPresent(it -> it.encode(writer));
    }
    log.ifPresent(
        stored ->
            writer
                .bool(true)
                .fixed64(stored.clusterId())
                .fixed64(stored.last().term())
                .fixed64(stored.last().index())
                .bytes(stored.summary().encode())
                .bool(stored.isStarting()));
    return writer.toBytes();
  }

  /** Reads what {@link #encode} wrote. */
  public static Candidate decode(Bytes bytes) throws MalformedException {
    ByteReader reader = new ByteReader(bytes);
    Candidate candidate =
        new Candidate(
            BootstrapPlan.Founder.decode(reader),
            reader.fixed64(),
            reader.text(),
            (int) reader.varint(),
            (int) reader.varint(),
            reader.bool(),
            reader.bool(),
            reader.bool() ? Optional.of(BootstrapPlan.decode(reader)) : Optional.empty(),
            reader.bool() ? Optional.of(BackupOffer.decode(reader)) : Optional.empty(),
            RecoveryRequest.parse(reader.text()),
            reader.remaining() > 0 ? reader.text() : "",
            Optional.empty());
    if (ChangePlanner.isReserved(candidate.id())
        || !Names.isName(candidate.self.member().name())
        || candidate.voters < 1
        || candidate.instancesMin < 1
        || candidate.self.profile().release() < ClusterVersion.MANAGED) {
      throw new MalformedException("candidate: id, name, release or a count is out of range");
    }
    if (reader.remaining() > 0 && reader.bool()) {
      BackupOffer.RankingInfo ranking = BackupOffer.RankingInfo.decode(reader);
      candidate = candidate.withBackup(candidate.backup.map(offer -> offer.withRanking(ranking)));
    }
    return reader.remaining() > 0 && reader.bool()
        ? candidate.withLog(
            new StoredLog(
                reader.fixed64(),
                new EntryId(reader.fixed64(), reader.fixed64()),
                LogSummary.decode(reader.bytes()),
                reader.remaining() > 0 && reader.bool()))
        : candidate;
  }
}
