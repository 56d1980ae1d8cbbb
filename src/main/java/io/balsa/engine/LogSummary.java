package io.balsa.engine;

import io.balsa.data.ByteReader;
import io.balsa.data.ByteWriter;
import io.balsa.data.Bytes;
import io.balsa.data.MalformedException;
import java.util.ArrayList;
import java.util.List;

/**
 * What a managed member has, so that it and others can judge a recovery or a successor.
 *
 * @param clusterId as the status and the backups have it
 * @param voters as far as it has applied its log
 * @param outgoing the former voters during a change; else empty
 * @param revision as far as it has applied its log
 * @param pendingIndex of the last entry in the rest of its log that may be a write; 0 for none
 * @param wroteMillis as in {@link ServiceRecord}; 0 if it is not known
 */
public record LogSummary(
    long clusterId,
    Lineage lineage,
    List<Long> voters,
    List<Long> outgoing,
    long revision,
    long pendingIndex,
    long wroteMillis) {
  public LogSummary {
    voters = List.copyOf(voters);
    outgoing = List.copyOf(outgoing);
  }

  /** Whether it may have writes that a successor did not take over. */
  public boolean mayHaveWritesAfter(Lineage.Link successor) {
    return revision > successor.revision() || pendingIndex > successor.index();
  }

  /** Later releases may append to it. */
  public Bytes encode() {
    ByteWriter writer = new ByteWriter(128).fixed64(clusterId);
    lineage.encode(writer);
    for (List<Long> ids : List.of(voters, outgoing)) {
      writer.varint(ids.size());
      ids.forEach(writer::fixed64);
    }
    return writer.fixed64(revision).fixed64(pendingIndex).fixed64(wroteMillis).toBytes();
  }

  public static LogSummary decode(Bytes bytes) throws MalformedException {
    ByteReader reader = new ByteReader(bytes);
    return new LogSummary(
        reader.fixed64(),
        Lineage.decode(reader),
        ids(reader),
        ids(reader),
        reader.fixed64(),
        reader.fixed64(),
        reader.fixed64());
  }

  private static List<Long> ids(ByteReader reader) throws MalformedException {
    List<Long> ids = new ArrayList<>();
    for (int left = reader.count(Long.BYTES); left > 0; left--) {
      ids.add(reader.fixed64());
    }
    return ids;
  }
}
