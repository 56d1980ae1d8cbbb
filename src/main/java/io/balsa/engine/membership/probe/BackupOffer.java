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
 * What a process with the setting {@code restore-from} has found there.
 *
 * @param detail for people: the file if it is ready, else what is wrong
 * @param clusterId of the cluster that was saved; 0 unless it is ready, as is {@code revision}
 * @param ranking empty from release 0.5.0
 */
public record BackupOffer(
    State state, String detail, long clusterId, long revision, Optional<RankingInfo> ranking) {
  /** Whether a cluster can begin with it. Release 0.5.0 reads these names, and no others. */
  public enum State {
    /** It was read completely. */
    READY,
    /** It is being read. */
    CHECKING,
    /** There is none. It may lie on another instance's disk. */
    MISSING,
    /** It cannot or must not be used, and may be newer than those of other instances. */
    UNUSABLE
  }

  /**
   * What a {@code RestoreChoice} needs to rank an offer.
   *
   * @param isFile whether the order names a file, and not a directory
   * @param isWithheld whether the order has expired or has acted, and waits for a person
   * @param takenMillis 0 unless it is ready
   * @param ancestors of its cluster, if the order names a directory
   * @param caution to be logged if it is restored; empty for none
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

    /** Of an offer that is not ready. */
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

  /** It may turn out to be a file, so it ranks as one. */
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

  /** Without the terms, which follow all that release 0.5.0 reads. */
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
