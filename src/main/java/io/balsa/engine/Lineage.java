package io.balsa.engine;

import io.balsa.data.ByteReader;
import io.balsa.data.ByteWriter;
import io.balsa.data.MalformedException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * The restores and recoveries that have led to a cluster. It never changes, and is in the cluster's
 * state from {@link ClusterVersion#LINEAGE} on, and in its backups.
 *
 * @param links the newest first. The oldest are dropped beyond {@link #LINKS_MAX}
 */
public record Lineage(List<Lineage.Link> links) {
  /** Of a cluster that began empty, or before clusters had a lineage. */
  public static final Lineage NONE = new Lineage(List.of());

  static final int LINKS_MAX = 32;

  /**
   * How a cluster began. Without either order, it was restored on the command line.
   *
   * @param predecessor the ID in the status of the cluster whose data it took; 0 for one of etcd
   * @param revision of the predecessor, in that data
   * @param index of the last entry of the predecessor's log in that data
   * @param beganMillis the time of day; 0 if it is not known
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

  /** That of a successor. */
  public Lineage followedBy(Link link) {
    return new Lineage(Stream.concat(Stream.of(link), links.stream()).limit(LINKS_MAX).toList());
  }

  /**
   * The links that lead from an ancestor to this cluster, the oldest first; none for a stranger.
   */
  public List<Link> since(long ancestor) {
    List<Link> path = new ArrayList<>();
    for (Link link : links) {
      path.add(0, link);
      if (link.predecessor() == ancestor && ancestor != 0) {
        return path;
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
