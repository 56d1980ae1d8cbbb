package io.balsa.engine;

import io.balsa.data.ByteReader;
import io.balsa.data.ByteWriter;
import io.balsa.data.Bytes;
import io.balsa.data.MalformedException;
import java.util.ArrayList;
import java.util.List;

/**
 * Summarizes a member's data: which cluster it belongs to, who the voters are, and how recent its
 * writes are.
 *
 * <p>After a disaster, an operator can request a new cluster, made from a backup or from one
 * survivor's data. With automatic membership ({@code membership=managed}), the summaries then
 * answer two questions:
 *
 * <ul>
 *   <li>Could the reachable voters still elect a leader? If so, no cluster is made from a
 *       survivor's data.
 *   <li>Would a member of the old cluster lose writes by joining the new one?
 * </ul>
 *
 * @param clusterId the cluster ID that clients see in the status and in backups
 * @param lineage the earlier clusters from whose data the member's cluster was made
 * @param voters the voters in the member's applied state
 * @param outgoing the former voters during a joint configuration change; otherwise empty
 * @param revision the revision of the member's applied state
 * @param pendingIndex the index of the last unapplied entry that may be a write; 0 if there is none
 * @param wroteMillis a wall-clock time at or after the last client write that the member applied; 0
 *     if unknown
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

  /** Encodes the summary. Other releases may append fields. */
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
