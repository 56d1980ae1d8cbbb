package io.balsa.engine;

import io.balsa.data.ByteReader;
import io.balsa.data.ByteWriter;
import io.balsa.data.MalformedException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Lists a cluster's ancestors, so that members can tell whether one cluster descends from another.
 *
 * <p>Two operations create a new cluster from an earlier cluster's data. A <em>restore</em> takes
 * the data from a backup. A <em>recovery</em> takes it from a surviving member, after the majority
 * was lost.
 *
 * <p>The list never changes once a cluster exists. It is stored in backups. From cluster version
 * {@value ClusterVersion#LINEAGE} on, it is also part of the replicated state.
 *
 * @param links one link per restore or recovery, newest first; at most {@link #LINKS_MAX} are kept
 */
public record Lineage(List<Lineage.Link> links) {
  /** The lineage of a cluster that started empty, or that was created before lineages existed. */
  public static final Lineage NONE = new Lineage(List.of());

  static final int LINKS_MAX = 32;

  /**
   * Describes the restore or recovery that created a cluster. If both requests are empty, the
   * cluster was restored on the command line.
   *
   * @param predecessor the ID of the cluster that supplied the data, as its status showed it; 0 for
   *     an etcd cluster
   * @param revision the predecessor's revision in that data
   * @param index the index of the predecessor's last log entry in that data
   * @param beganMillis the wall-clock time at which the new cluster was created; 0 if unknown
   */
  public record Link(
      long predecessor,
      long revision,
      long index,
      long beganMillis,
      Optional<RestoreRequest> restore,
      Optional<RecoveryRequest> recovery) {
    public boolean wasRequestedBy(RestoreRequest request) {
      return restore.filter(request::isSame).isPresent();
    }
  }

  public Lineage {
    links = List.copyOf(links);
  }

  /** Returns the lineage of a successor of this cluster. */
  public Lineage followedBy(Link link) {
    return new Lineage(Stream.concat(Stream.of(link), links.stream()).limit(LINKS_MAX).toList());
  }

  /**
   * Returns the links from an ancestor to this cluster, oldest first. The list is empty if the
   * given cluster is not an ancestor.
   */
  public List<Link> since(long ancestor) {
    List<Link> path = new ArrayList<>();
    for (Link link : links) {
      path.add(0, link);
      if (link.predecessor() == ancestor && ancestor != 0) {
        return List.copyOf(path);
      }
    }
    return List.of();
  }

  public boolean descendsFrom(long ancestor) {
    return !since(ancestor).isEmpty();
  }

  public void encode(ByteWriter writer) {
    writer.varint(links.size());
    for (Link link : links) {
      writer.fixed64(link.predecessor()).fixed64(link.revision());
      writer.fixed64(link.index()).fixed64(link.beganMillis());
      writer.bool(link.restore().isPresent());
      link.restore().ifPresent(request -> request.encode(writer));
      writer.text(link.recovery().map(RecoveryRequest::toString).orElse(""));
    }
  }

  public static Lineage decode(ByteReader reader) throws MalformedException {
    List<Link> links = new ArrayList<>();
    for (int left = reader.count(4 * Long.BYTES); left > 0; left--) {
      links.add(
          new Link(
              reader.fixed64(),
              reader.fixed64(),
              reader.fixed64(),
              reader.fixed64(),
              reader.bool() ? Optional.of(RestoreRequest.decode(reader)) : Optional.empty(),
              RecoveryRequest.parse(reader.text())));
    }
    return new Lineage(links);
  }
}
