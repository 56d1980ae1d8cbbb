package io.balsa.engine.replica.snapshot;

import io.balsa.engine.DiskInput;
import io.balsa.engine.disk.MembershipNotes;
import io.balsa.engine.disk.ValueOptions;
import io.balsa.engine.membership.Acquaintances;
import io.balsa.engine.membership.JoinSettings;
import io.balsa.engine.membership.PeerGate;
import io.balsa.engine.membership.Standing;
import io.balsa.storage.Identity;
import io.balsa.storage.MemberStore;
import io.balsa.storage.Recovered;
import io.balsa.storage.file.StorageException;
import java.util.Set;
import java.util.function.Consumer;
import java.util.random.RandomGenerator;

/**
 * What a member has when its data directory is read.
 *
 * @param acquaintances with this start counted
 */
public record MemberStart(Recovery recovery, Standing standing, Acquaintances acquaintances) {
  private static final long GENESIS_INDEX = 1;

  /**
   * Founds the cluster in a founder's blank store, or recovers any other. Waits for the disk.
   *
   * @throws io.balsa.storage.file.DamagedException if the member must not take part with this data
   */
  public static MemberStart of(
      MemberStore store, JoinSettings settings, ValueOptions values, RandomGenerator random)
      throws StorageException {
    MembershipNotes notes = new MembershipNotes(store.directory());
    notes.checkQualified();
    Identity identity = store.identity();
    Recovery recovery =
        settings.founds(identity.memberId()) && Recovery.isBlank(store)
            ? Recovery.found(store, settings.founders(), values)
            : Recovery.of(store, values);
    Recovered log = recovery.recovered();
    long lastIndex =
        log.entries().isEmpty()
            ? recovery.state().applied().index()
            : log.entries().get(log.entries().size() - 1).index();
    Standing standing =
        new Standing(
            identity.clusterId(),
            identity.memberId(),
            // The founders of a restored cluster have other ids than the settings give them.
            settings.founderIds().contains(identity.memberId())
                || log.snapshot().last().index() == GENESIS_INDEX,
            lastIndex > GENESIS_INDEX || recovery.state().membership().members().size() == 1,
            recovery.state().cluster().isRestored(),
            settings.isDiscovered() ? settings.founderIds() : Set.of());
    // A member without a peer URL has no peers.
    return new MemberStart(
        recovery,
        standing,
        settings.peerUrls().isEmpty() ? new Acquaintances() : notes.start(standing, random));
  }

  /** As {@link Recovery#withLeaseTimes}. */
  public MemberStart withLeaseTimes(MemberStore store, String clock, long nowNanos) {
    return new MemberStart(
        recovery.withLeaseTimes(store, clock, nowNanos), standing, acquaintances);
  }

  /** The gate for this run. */
  public PeerGate gate(Consumer<DiskInput> disk) {
    return new PeerGate(standing, acquaintances, disk);
  }
}
