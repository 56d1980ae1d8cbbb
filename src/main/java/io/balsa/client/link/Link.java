package io.balsa.client.link;

import io.balsa.client.Membership;
import io.balsa.client.RefusedException;
import io.balsa.client.WatchEvent;
import io.balsa.client.WatchOptions;
import io.balsa.client.core.Backup;
import io.vertx.core.Future;
import java.util.List;
import java.util.Optional;

/**
 * One way to reach a cluster.
 *
 * <p>A link repeats what is safe to repeat: reads, writes that were refused before they reached a
 * log, writes with a {@link OnceKey}, and all requests for leases, of which one that nobody learnt
 * of expires. Where it repeats a write of which an attempt may have been done, a refusal that tells
 * only of the last attempt, such as one for want of a leader or of the session, is an {@link
 * io.balsa.client.OutcomeUnknownException}: refused means that none was or will be done. Any
 * thread, unless a method says otherwise.
 */
public interface Link extends Sender {
  /**
   * Returns an action for a request that is sent now and stays unanswered. It makes later requests
   * go to another member, and leaves those in flight alone. It does nothing if the link has moved
   * on by then, or cannot choose the member.
   */
  default Runnable failover() {
    return () -> {};
  }

  /** Changes the peer URLs of a member, which is given by name or id. */
  default Future<Membership> updateMember(String member, List<String> peerUrls) {
    return Future.failedFuture(Fault.notOnEventBus().asRefused());
  }

  /**
   * Begins a backup of the member that serves this link. It must be used on the caller's context.
   */
  default Future<Backup> backup() {
    return Future.failedFuture(Fault.notOnEventBus().asRefused());
  }

  /** The way to ask single members about themselves; empty if this link cannot choose one. */
  default Optional<MemberInspector> memberInspector() {
    return Optional.empty();
  }

  /**
   * Opens a watch once: it ends with the connection or the member, and is not resumed here. Must be
   * called on a context, on which the sink is called and the watch must be used.
   *
   * @return completes when the watch is in place; only {@link WatchSink#noMemberReached} and {@link
   *     WatchSink#stillRefused} may come before
   */
  Future<OpenWatch> watch(WatchOptions options, WatchSink sink);

  /** Returns how many bytes of keys and values the next page of a range should have at most. */
  default long pageBytes() {
    return PageSize.BYTES_MAX;
  }

  /**
   * Returns the arbiter of pages above {@link #pageBytes}; empty if this link has no such pages.
   */
  default Optional<LargePages> largePages() {
    return Optional.empty();
  }

  /** Lets go of connections. What is under way fails. */
  Future<Void> close();

  /** Takes what a watch delivers, in order. One of the last four is the last call. */
  interface WatchSink {
    /** No member has answered the attempts to open the watch so far. The attempts continue. */
    default void noMemberReached() {}

    /** Reports that the members keep refusing to open the watch. The link goes on trying. */
    default void stillRefused(RefusedException refusal) {}

    /**
     * All changes of one revision.
     *
     * @param bytes what must be given back by {@link OpenWatch#credit} when the event is read
     */
    void changed(WatchEvent event, long bytes);

    /** Every change up to this revision has been delivered. */
    void progress(long revision);

    /** The member has this revision; changes before it may still come. */
    default void reached(long revision) {}

    /** The revision from which the watch should begin is compacted. */
    void compacted(long compactRevision);

    /** The watch was cut off because it was not read. */
    void slow(long resumeFrom);

    /**
     * The watch must not resume: its user may not see the keys, or an event cannot be delivered.
     */
    void denied(RefusedException why);

    /** The connection is gone, or the member is gone, silent or cut off from its cluster. */
    void ended(String reason);
  }

  /** A watch in place. */
  interface OpenWatch {
    /** Lets as many bytes of further events come. */
    void credit(long bytes);

    /**
     * Asks for {@link WatchSink#progress} as soon as all changes so far have been delivered. Only a
     * member in this process can be asked.
     */
    default void requestProgress() {}

    /** Ends it; the sink is not called any more. */
    void close();
  }
}
