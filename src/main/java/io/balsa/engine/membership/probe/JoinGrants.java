package io.balsa.engine.membership.probe;

import io.balsa.data.MalformedException;
import io.balsa.data.Names;
import io.balsa.data.Text;
import io.balsa.engine.membership.NoteLine;
import io.balsa.engine.membership.probe.JoinAnswer.Verdict;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * Prevents two processes from joining under the same member ID, by recording which process each ID
 * was granted to.
 *
 * <p>A process identifies itself by a nonce, a random number that it generates at its first start.
 * Each ID is granted permanently to the first nonce that requests it. This immutable record holds
 * one process's own nonce and the grants that it has given.
 *
 * @param granted maps each member ID to the nonce that it was granted to
 */
public record JoinGrants(Optional<Long> nonce, SortedMap<Long, Long> granted) {
  /** The state before the first start. */
  public static final JoinGrants NONE = new JoinGrants(Optional.empty(), new TreeMap<>());

  private static final String NONCE = "nonce";
  private static final String GRANTED = "granted";

  public JoinGrants {
    granted = Collections.unmodifiableSortedMap(new TreeMap<>(granted));
  }

  /**
   * Identifies the process that receives a request for a grant.
   *
   * @param peers the IDs that it may grant while it is waiting to be admitted itself
   */
  public record Callee(long clusterId, long memberId, Set<Long> peers) {
    /** A process that does not know yet which member it will be. */
    public static final Callee NOBODY = new Callee(0, 0, Set.of());

    public Callee {
      peers = Set.copyOf(peers);
    }
  }

  /**
   * Holds a response and the resulting grants.
   *
   * @param after the grants, which must be durable before the response is sent
   */
  public record Outcome(JoinAnswer answer, JoinGrants after) {}

  /** Returns a copy with this nonce. */
  public JoinGrants withNonce(long drawn) {
    return new JoinGrants(Optional.of(drawn), granted);
  }

  /**
   * Responds to a request for a grant.
   *
   * @param cluster this process's view of the cluster; null if it has no log or has not read it yet
   */
  public Outcome answer(JoinRequest request, Callee callee, ClusterDescription cluster) {
    long id = request.memberId();
    String member = Text.format("%s (%x)", request.name(), id);
    if (!Names.isName(request.name())) {
      return answer(callee, Verdict.REFUSED, "the name of a member must be " + Names.RULE);
    }
    if (cluster != null && cluster.removed().contains(id)) {
      return answer(callee, Verdict.REMOVED, Text.format("member %s was removed", member));
    }
    // The cluster IDs cannot be compared yet, because the callee's cluster may have been restored.
    if (cluster == null && callee.peers().isEmpty()) {
      return answer(callee, Verdict.LATER, "this member is still starting");
    }
    if (request.clusterId() != callee.clusterId()) {
      return answer(
          callee,
          Verdict.REFUSED,
          Text.format(
              "cluster id mismatch: expected %x, found %x: token and founders must be the same on"
                  + " all members",
              callee.clusterId(), request.clusterId()));
    }
    if (cluster == null ? !callee.peers().contains(id) : cluster.member(id).isEmpty()) {
      return answer(callee, Verdict.LATER, Text.format("no member %s is known here yet", member));
    }
    if (cluster != null && cluster.hasRun(id)) {
      return answer(callee, Verdict.REFUSED, ranBefore(request.name(), id));
    }
    return id == callee.memberId()
        ? answerNamesake(request, callee, cluster == null, member)
        : answerFirst(request, callee, member);
  }

  public static String ranBefore(String name, long id) {
    return Text.format(
        "member %s (%x) has been running before: restore its data directory, or remove it and start again",
        name, id);
  }

  private Outcome answerFirst(JoinRequest request, Callee callee, String member) {
    SortedMap<Long, Long> more = new TreeMap<>(granted);
    if (more.computeIfAbsent(request.memberId(), id -> request.nonce()) != request.nonce()) {
      return answer(
          callee,
          Verdict.REFUSED,
          Text.format(
              "another process already claimed member %s: started twice, or data directory deleted?"
                  + " if the cluster is not founded yet, move the data directories of all founders aside",
              member));
    }
    return new JoinGrants(nonce, more).answer(callee, Verdict.GRANTED, "");
  }

  /**
   * Handles a claim to the callee's own ID. If both processes are waiting, the smaller nonce wins.
   */
  private Outcome answerNamesake(JoinRequest request, Callee callee, boolean waits, String member) {
    boolean same = nonce.isPresent() && nonce.get() == request.nonce();
    boolean givesWay =
        waits && nonce.isPresent() && Long.compareUnsigned(request.nonce(), nonce.get()) < 0;
    return same || givesWay
        ? answer(callee, Verdict.GRANTED, "")
        : answer(
            callee,
            Verdict.REFUSED,
            Text.format("another process runs as member %s: started twice?", member));
  }

  private Outcome answer(Callee callee, Verdict verdict, String reason) {
    return new Outcome(new JoinAnswer(callee.memberId(), verdict, reason), this);
  }

  /** Returns the lines to store in the data directory. */
  public List<String> lines() {
    List<String> lines = new ArrayList<>();
    nonce.ifPresent(number -> lines.add(NoteLine.write(NONCE, number)));
    granted.forEach((member, first) -> lines.add(NoteLine.write(GRANTED, member, first)));
    return lines;
  }

  /** Parses the output of {@link #lines}. */
  public static JoinGrants parse(List<String> lines) throws MalformedException {
    Optional<Long> nonce = Optional.empty();
    SortedMap<Long, Long> granted = new TreeMap<>();
    for (String text : lines) {
      NoteLine line = NoteLine.read(text);
      if (line.is(NONCE, 1)) {
        nonce = Optional.of(line.number(0));
      } else if (line.is(GRANTED, 2)) {
        granted.put(line.number(0), line.number(1));
      } else {
        throw NoteLine.unknown(text);
      }
    }
    return new JoinGrants(nonce, granted);
  }
}
