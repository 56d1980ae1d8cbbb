package io.balsa.engine;

import io.balsa.data.ByteReader;
import io.balsa.data.ByteWriter;
import io.balsa.data.Bytes;
import io.balsa.data.MalformedException;

/**
 * Describes, inside a backup, the cluster that wrote it. The cluster ID is stored separately.
 * Backups of releases up to 0.5.0 have no label.
 *
 * @param token the cluster's name, from the setting {@code initial-cluster-token}; empty if the
 *     cluster's members are added and removed manually
 * @param lineage the restores and disaster recoveries that led to the cluster
 * @param clusterVersion the cluster's {@link ClusterVersion}; 0 in backups of releases up to 0.11.0
 */
public record BackupLabel(String token, Lineage lineage, long clusterVersion) {
  public static final BackupLabel NONE = new BackupLabel("", Lineage.NONE, 0);

  /** Encodes the label. Later releases may append fields. */
  public Bytes encode() {
    ByteWriter writer = new ByteWriter(128).text(token);
    lineage.encode(writer);
    return writer.varint(clusterVersion).toBytes();
  }

  public static BackupLabel decode(Bytes bytes) throws MalformedException {
    ByteReader reader = new ByteReader(bytes);
    return new BackupLabel(
        reader.text(), Lineage.decode(reader), reader.remaining() > 0 ? reader.varint() : 0);
  }
}
