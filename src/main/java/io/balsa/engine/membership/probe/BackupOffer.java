package io.balsa.engine.membership.probe;

import io.balsa.data.ByteReader;
import io.balsa.data.ByteWriter;
import io.balsa.data.MalformedException;
import io.balsa.engine.RestoreRequest;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Tells other instances which backup this instance could restore. Each instance looks for a backup
 * at the path in its own {@code restore-from} setting. Before they bootstrap a cluster, the
 * instances compare their offers and choose one backup.
 *
 * @param state whether the backup is ready to be restored
 * @param detail the file's path if the backup is ready; otherwise a description of the problem
 * @param clusterId the ID of the cluster that was backed up; 0 unless the backup is ready
 * @param revision the store's revision in the backup; 0 unless the backup is ready
 * @param ranking the facts by which offers are compared, such as when the backup was taken. An
 *     instance adds them before it sends the offer
 */
public record BackupOffer(
    State state, String detail, long clusterId, long revision, Optional<RankingInfo> ranking) {
  /** Says whether the backup can be restored. Peers accept only these names. */
  public enum State {
    /** The backup has been read completely. */
    READY,
    /** The backup is still being read. */
    CHECKING,
    /** No backup was found. It may be on another instance's disk. */
    MISSING,
    /**
     * The backup cannot or must not be used, but may be newer than the other instances' backups.
     */
    UNUSABLE
  }

  /**
   * Holds the facts by which {@code RestoreChoice} ranks an offer.
   *
   * @param isFile whether the request names a file rather than a directory
   * @param isWithheld whether the request needs an operator, because it has expired or was already
   *     carried out
   * @param takenMillis when the backup was taken; 0 unless it is ready
   * @param ancestors the clusters from which the backup's cluster descends, if the request names a
   *     directory
   * @param caution a warning to log if the backup is restored; empty for none
   */
  public record RankingInfo(
      RestoreRequest request,
      boolean isFile,
      boolean isWithheld,
      long takenMillis,
      List<Long> ancestors,
      String caution) {
    public RankingInfo {
      ancestors = List.copyOf(ancestors);
    }

    /** Creates the ranking for an offer that is not ready. */
    public static RankingInfo of(RestoreRequest request, boolean isFile) {
      return new RankingInfo(request, isFile, false, 0, List.of(), "");
    }

    void encode(ByteWriter writer) {
      request.encode(writer);
      writer.bool(isFile).bool(isWithheld).fixed64(takenMillis).varint(ancestors.size());
      ancestors.forEach(writer::fixed64);
      writer.text(caution);
    }

    static RankingInfo decode(ByteReader reader) throws MalformedException {
      RestoreRequest request = RestoreRequest.decode(reader);
      boolean isFile = reader.bool();
      boolean isWithheld = reader.bool();
      long takenMillis = reader.fixed64();
      List<Long> ancestors = new ArrayList<>();
      for (int left = reader.count(Long.BYTES); left > 0; left--) {
        ancestors.add(reader.fixed64());
      }
      return new RankingInfo(request, isFile, isWithheld, takenMillis, ancestors, reader.text());
    }
  }

  public static BackupOffer ready(String file, long clusterId, long revision) {
    return new BackupOffer(State.READY, file, clusterId, revision, Optional.empty());
  }

  public static BackupOffer notReady(State state, String why) {
    return new BackupOffer(state, why, 0, 0, Optional.empty());
  }

  /** Creates the offer for a path that is not verified yet. It ranks as a file, which it may be. */
  public static BackupOffer unchecked(RestoreRequest request) {
    return notReady(State.CHECKING, "the backup is being verified")
        .withRanking(RankingInfo.of(request, true));
  }

  public static BackupOffer withheld(RestoreRequest request, boolean isFile, String why) {
    return notReady(State.UNUSABLE, why)
        .withRanking(new RankingInfo(request, isFile, true, 0, List.of(), ""));
  }

  public BackupOffer withRanking(RankingInfo given) {
    return new BackupOffer(state, detail, clusterId, revision, Optional.of(given));
  }

  public boolean isReady() {
    return state == State.READY;
  }

  /** Writes the offer without its ranking, which comes later in a {@link Candidate}. */
  void encode(ByteWriter writer) {
    writer.text(state.name()).text(detail).fixed64(clusterId).fixed64(revision);
  }

  static BackupOffer decode(ByteReader reader) throws MalformedException {
    String name = reader.text();
    State state =
        Stream.of(State.values())
            .filter(each -> each.name().equals(name))
            .findFirst()
            .orElseThrow(() -> new MalformedException("backup offer: unknown state"));
    return new BackupOffer(
        state, reader.text(), reader.fixed64(), reader.fixed64(), Optional.empty());
  }
}
