package io.balsa.member;

import io.balsa.config.MemberConfig;
import io.balsa.data.Text;
import io.balsa.engine.BackupListing;
import io.balsa.engine.disk.ValueOptions;
import io.balsa.engine.replica.snapshot.AdvertisedUrls;
import io.balsa.engine.replica.snapshot.MemberStart;
import io.balsa.engine.replica.snapshot.Recovery;
import io.balsa.raft.message.EntryType;
import io.balsa.storage.DataDir;
import io.balsa.storage.Identity;
import io.balsa.storage.MemberStore;
import io.balsa.storage.file.StorageException;
import io.balsa.storage.wal.WalOptions;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Holds a member's open store and the state that was read from it at startup. Closing the store
 * releases the data directory.
 */
record MemberData(
    MemberStore store, MemberStart start, boolean peerUrlsChanged, BackupListing backupListing) {
  private static final Logger LOG = LoggerFactory.getLogger(Member.class);

  /** Bootstraps the cluster in a new store, or reads the state of an existing store. */
  interface Reader {
    MemberStart read(MemberStore store, ValueOptions values) throws StorageException;
  }

  /** Creates or recovers the member's store. This method blocks on IO. */
  static MemberData open(MemberContext member, DataDir directory, Identity identity, Reader reader)
      throws StorageException {
    MemberConfig config = member.config();
    WalOptions wal = WalOptions.forStoreOf(config.limits().quotaBytes());
    MemberStore store = MemberStore.open(directory, identity, wal, System::nanoTime);
    try {
      store
          .recovered()
          .report()
          .tornTail()
          .ifPresent(torn -> LOG.warn("truncated a torn tail of the log: {}", torn));
      store.recovered().report().quarantined().forEach(why -> LOG.warn("{}", why));
      MemberStart start =
          reader
              .read(store, ValueOptions.ofBudget(config.budget()))
              .withLeaseTimes(store, MachineClock.name(), System.nanoTime());
      Recovery recovery = start.recovery();
      if (!config.hasPeerUrl() && mayHavePeers(recovery)) {
        throw new StorageException(
            Text.format(
                "members were added to the cluster of data directory %s: listenPeerUrls must not be none",
                config.dataDir()));
      }
      LOG.info(
          "recovered member={} name={} cluster={} snapshotIndex={} appliedIndex={} entries={}",
          Long.toHexString(identity.memberId()),
          config.name(),
          Long.toHexString(recovery.state().cluster().clusterId(identity.clusterId())),
          recovery.recovered().snapshot().last().index(),
          recovery.replayed().state().last().index(),
          recovery.recovered().entries().size());
      return new MemberData(
          store,
          start,
          AdvertisedUrls.haveChanged(
              directory, recovery, identity.memberId(), config.advertisePeerUrls()),
          BackupListing.NONE);
    } catch (StorageException | RuntimeException | Error e) {
      store.close();
      throw e;
    }
  }

  private static boolean mayHavePeers(Recovery recovery) {
    return recovery.state().membership().members().size() > 1
        || recovery.recovered().entries().stream()
            .anyMatch(entry -> entry.type() != EntryType.NORMAL);
  }

  /** Returns a copy that lists the backups of earlier clusters. */
  MemberData withArchive(BackupListing found) {
    return new MemberData(store, start, peerUrlsChanged, found);
  }

  Recovery recovery() {
    return start.recovery();
  }

  Identity identity() {
    return store.identity();
  }
}
