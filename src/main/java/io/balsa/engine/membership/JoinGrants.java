package io.balsa.engine.membership;

import io.balsa.data.Names;
import io.balsa.data.Text;
import io.balsa.engine.MemberInfo;
import io.balsa.engine.PeerInput;
import io.balsa.engine.membership.JoinAnswer.Verdict;
import io.balsa.storage.NoteFile;
import io.balsa.storage.file.DamagedException;
import io.balsa.storage.file.StorageException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.random.RandomGenerator;

/**
 * The grants of one process, and its own nonce. Both are kept in a file, because they must survive
 * a restart. Any thread; waits for the disk.
 */
public final class JoinGrants {
  private static final String NONCE = "nonce";
  private static final String GRANTED = "granted";

  private final NoteFile note;
  private final Set<Long> founders;
  // By member, in the order of ids.
  private final TreeMap<Long, Long> granted = new TreeMap<>(Long::compareUnsigned);
  private Optional<Long> nonce = Optional.empty();

  private JoinGrants(NoteFile note, Set<Long> founders) {
    this.note = note;
    this.founders = Set.copyOf(founders);
  }

  /** The process that is asked. */
  public record Callee(long clusterId, long memberId, Set<Long> founders) {
    public Callee {
      founders = Set.copyOf(founders);
    }
  }

  /**
   * Reads the earlier grants.
   *
   * @param founders the ids that the configuration of this process gives its founders
   * @throws StorageException if they cannot be read: then nothing may be granted
   */
  public static JoinGrants open(NoteFile note, Set<Long> founders) throws StorageException {
    JoinGrants grants = new JoinGrants(note, founders);
    for (String line : note.read().orElse(List.of())) {
      grants.take(line.split(" "));
    }
    return grants;
  }

  private void take(String[] words) throws DamagedException {
    try {
      if (words.length == 2 && words[0].equals(NONCE)) {
        nonce = Optional.of(Long.parseUnsignedLong(words[1], 16));
        return;
      }
      if (words.length == 3 && words[0].equals(GRANTED)) {
        granted.put(Long.parseUnsignedLong(words[1], 16), Long.parseUnsignedLong(words[2], 16));
        return;
      }
    } catch (NumberFormatException e) {
      // Reported below.
    }
    throw new DamagedException(
        "storage: grants: unknown line: " + String.join(" ", words), "entry", 0);
  }

  /** The nonce of this data directory: drawn at the first call, then always the same. */
  public synchronized long nonce(RandomGenerator random) throws StorageException {
    if (nonce.isEmpty()) {
      save(Optional.of(random.nextLong()), granted);
    }
    return nonce.orElseThrow();
  }

  /**
   * The ids that no process may join with: those of removed members. A cluster that never had the
   * configured founders, such as a restored one, has taken the place of theirs. So they count as
   * removed: by that a new process recognizes the cluster, and does not wait to found another.
   */
  public Set<Long> gone(PeerInput.Members members) {
    Set<Long> gone = new TreeSet<>(members.removed());
    if (gone.stream().noneMatch(founders::contains)
        && members.members().stream().map(MemberInfo::id).noneMatch(founders::contains)) {
      gone.addAll(founders);
    }
    return gone;
  }

  /**
   * Answers a request; a grant is durable before this returns.
   *
   * @param members null while this process does not know them: it has not read its log, or has none
   */
  public synchronized JoinAnswer answer(
      JoinRequest request, Callee callee, PeerInput.Members members) throws StorageException {
    long id = request.memberId();
    if (!Names.isName(request.name())) {
      return refuse(callee, "the name of a member must be " + Names.RULE);
    }
    if (members != null && gone(members).contains(id)) {
      return answer(callee, Verdict.REMOVED, Text.format("member %s was removed", text(request)));
    }
    if (members == null && callee.founders().isEmpty()) { // Its cluster may be a restored one.
      return answer(callee, Verdict.LATER, "this member is still starting");
    }
    if (request.clusterId() != callee.clusterId()) {
      return refuse(
          callee,
          Text.format(
              "cluster id mismatch: expected %x, found %x: token and founders must be the same on all",
              callee.clusterId(), request.clusterId()));
    }
    Optional<MemberInfo> known =
        members == null
            ? Optional.empty()
            : members.members().stream().filter(member -> member.id() == id).findFirst();
    if (members == null ? !callee.founders().contains(id) : known.isEmpty()) {
      return answer(
          callee, Verdict.LATER, Text.format("no member %s is known here yet", text(request)));
    }
    if (known.isPresent() && !known.get().clientUrls().isEmpty()) {
      return refuse(
          callee,
          Text.format(
              "member %s has been running before: restore its data directory, or remove it and start again",
              text(request)));
    }
    return id == callee.memberId()
        ? answerNamesake(request, callee, members == null)
        : answerFirst(request, callee);
  }

  private JoinAnswer answerFirst(JoinRequest request, Callee callee) throws StorageException {
    Long first = granted.get(request.memberId());
    if (first == null) {
      TreeMap<Long, Long> more = new TreeMap<>(granted);
      more.put(request.memberId(), request.nonce());
      save(nonce, more);
    } else if (first != request.nonce()) {
      return refuse(
          callee,
          Text.format(
              "another process already claimed member %s: started twice, or data directory deleted?"
                  + " if the cluster is not founded yet, move the data directories of all founders aside",
              text(request)));
    }
    return answer(callee, Verdict.GRANTED, "");
  }

  /** If two processes wait as the same member, the one with the larger nonce gives way. */
  private JoinAnswer answerNamesake(JoinRequest request, Callee callee, boolean waits) {
    boolean same = nonce.isPresent() && nonce.get() == request.nonce();
    boolean givesWay =
        waits && nonce.isPresent() && Long.compareUnsigned(request.nonce(), nonce.get()) < 0;
    return same || givesWay
        ? answer(callee, Verdict.GRANTED, "")
        : refuse(
            callee,
            Text.format("another process runs as member %s: started twice?", text(request)));
  }

  private static JoinAnswer refuse(Callee callee, String reason) {
    return answer(callee, Verdict.REFUSED, reason);
  }

  private static JoinAnswer answer(Callee callee, Verdict verdict, String reason) {
    return new JoinAnswer(callee.memberId(), verdict, reason);
  }

  private static String text(JoinRequest request) {
    return Text.format("%s (%x)", request.name(), request.memberId());
  }

  private void save(Optional<Long> newNonce, TreeMap<Long, Long> newGranted)
      throws StorageException {
    List<String> lines = new ArrayList<>();
    newNonce.ifPresent(number -> lines.add(NONCE + Text.format(" %016x", number)));
    for (Map.Entry<Long, Long> grant : newGranted.entrySet()) {
      lines.add(GRANTED + Text.format(" %016x %016x", grant.getKey(), grant.getValue()));
    }
    note.write(lines);
    nonce = newNonce;
    if (newGranted != granted) {
      granted.putAll(newGranted);
    }
  }
}
