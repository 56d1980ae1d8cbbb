package io.balsa.engine.membership;

import io.balsa.data.ByteReader;
import io.balsa.data.ByteWriter;
import io.balsa.data.MalformedException;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * What a process with the setting {@code restore-from} has found there.
 *
 * @param detail for people: the file if it is ready, else what is wrong
 * @param clusterId of the cluster that was saved; 0 unless it is ready, as is {@code revision}
 */
public record BackupOffer(State state, String detail, long clusterId, long revision) {
  /** Until the process has read the backup. */
  public static final BackupOffer UNCHECKED =
      notReady(State.CHECKING, "the backup is being verified");

  /** Whether a cluster can begin with it. */
  public enum State {
    /** It was read completely. */
    READY,
    /** It is being read. */
    CHECKING,
    /** There is none. It may lie on another instance's disk. */
    MISSING,
    /** It cannot be read, and may be newer than those of other instances. */
    UNUSABLE
  }

  public static BackupOffer notReady(State state, String why) {
    return new BackupOffer(state, why, 0, 0);
  }

  public boolean isReady() {
    return state == State.READY;
  }

  /** Why no cluster can begin with any of these offers; empty if there are none, too. */
  static Optional<String> obstacle(List<BackupOffer> offers) {
    List<BackupOffer> ready = offers.stream().filter(BackupOffer::isReady).toList();
    if (ready.stream().map(BackupOffer::clusterId).distinct().count() > 1) {
      return Optional.of(
          ready.stream()
              .map(BackupOffer::detail)
              .distinct()
              .sorted()
              .collect(
                  Collectors.joining(
                      ", ",
                      "the instances have backups of different clusters; name one file in restore-from: ",
                      "")));
    }
    return offers.stream()
        .filter(offer -> !offer.isReady() && (ready.isEmpty() || offer.state != State.MISSING))
        .map(offer -> "restore-from is set, but " + offer.detail)
        .min(Comparator.naturalOrder());
  }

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
    return new BackupOffer(state, reader.text(), reader.fixed64(), reader.fixed64());
  }
}
