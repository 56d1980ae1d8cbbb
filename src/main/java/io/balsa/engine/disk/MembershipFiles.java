package io.balsa.engine.disk;

import io.balsa.data.Bytes;
import io.balsa.data.MalformedException;
import io.balsa.data.Text;
import io.balsa.engine.membership.NoteLine;
import io.balsa.engine.membership.identity.KnownDirectories;
import io.balsa.engine.membership.identity.StartupIdentity;
import io.balsa.engine.membership.probe.Candidate;
import io.balsa.engine.membership.probe.JoinStep;
import io.balsa.storage.DataDir;
import io.balsa.storage.NoteFile;
import io.balsa.storage.file.DamagedException;
import io.balsa.storage.file.FileSystem;
import io.balsa.storage.file.StorageException;
import java.nio.file.Path;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.random.RandomGenerator;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Reads and writes the small files in a data directory that hold membership facts outside the Raft
 * log. These facts apply whatever the log says.
 *
 * <p>For example, peers may discover that the directory is an outdated copy. One file then records
 * that its member must never vote again. Another file lists the ids that were refused when joining,
 * and must never be used.
 *
 * <p>This class is not thread-safe, and its methods block on disk I/O.
 */
public record MembershipFiles(DataDir directory) {
  /**
   * The name of the file that marks a member's data as incomplete. The resulting exception reports
   * this name as its {@link DamagedException#file}.
   */
  public static final String DISQUALIFIED = "disqualified";

  private static final Logger LOG = LoggerFactory.getLogger(MembershipFiles.class);
  private static final String VOTED = "voted";
  private static final String PEERS = "peers";
  private static final String CANDIDATE = "candidate";
  private static final String DECLINED = "id";

  /**
   * Returns the member ids that this directory must never use, and the ids of clusters that it must
   * never bootstrap.
   */
  public Set<Long> declined() throws StorageException {
    Set<Long> ids = new TreeSet<>();
    try {
      for (String line : directory.note(JoinStep.DECLINED_FILE).read().orElse(List.of())) {
        ids.addAll(NoteLine.read(line).numbers());
      }
    } catch (MalformedException e) {
      throw new DamagedException(
          "storage: declined ids: " + e.getMessage(), JoinStep.DECLINED_FILE, 0);
    }
    return ids;
  }

  /** Returns the candidate that an earlier start stored, or empty if it is missing or corrupt. */
  public Optional<Candidate> candidate() throws StorageException {
    try {
      List<String> lines = directory.note(CANDIDATE).read().orElse(List.of());
      return lines.isEmpty()
          ? Optional.empty()
          : Optional.of(Candidate.decode(Bytes.wrap(HexFormat.of().parseHex(lines.get(0)))));
    } catch (DamagedException | MalformedException | IllegalArgumentException e) {
      LOG.warn(
          "cannot read the stored candidate; joining under a new id reason={}", e.getMessage());
      return Optional.empty();
    }
  }

  /**
   * Stores the candidate if it has agreed to a new bootstrap plan, because other instances may
   * bootstrap a cluster with that plan.
   */
  public void store(Candidate candidate) throws StorageException {
    if (candidate.plan().isPresent()
        && !candidate().flatMap(Candidate::plan).equals(candidate.plan())) {
      directory
          .note(CANDIDATE)
          .write(List.of(HexFormat.of().formatHex(candidate.encode().toArray())));
    }
  }

  /** Returns why the member waits for an operator to choose a cluster, or the empty text. */
  public String conflict() {
    try {
      return String.join(
          " ", directory.memberNote(JoinStep.CONFLICT_FILE).read().orElse(List.of()));
    } catch (StorageException e) {
      return Text.format(
          "a restored cluster may have replaced this member's cluster (%s); to start anyway, delete the file member/%s in the data directory",
          e.getMessage(), JoinStep.CONFLICT_FILE);
    }
  }

  /** Stores the member's decision to wait for an operator. The empty text changes nothing. */
  public void storeConflict(String conflict) {
    String line = conflict.replaceAll("\\p{Cntrl}", "?");
    try {
      if (!line.isEmpty() && !line.equals(conflict())) {
        directory.memberNote(JoinStep.CONFLICT_FILE).write(List.of(line));
      }
    } catch (StorageException e) {
      LOG.warn(
          "cannot store that this member waits for an operator; do not restart it before you have chosen a cluster reason={}",
          e.getMessage());
    }
  }

  /**
   * Clears the stored candidate once the directory has a member. If that member's data is lost, the
   * next member must get a different id.
   */
  public void dropCandidate() throws StorageException {
    if (candidate().isPresent()) {
      directory.note(CANDIDATE).write(List.of());
    }
  }

  /**
   * Stores the id that was refused, if any, and returns the exception with which the start fails.
   */
  public StorageException refuse(JoinStep.Refused refused) {
    StorageException failure = new StorageException(refused.reason().replaceAll("\\p{Cntrl}", "?"));
    try {
      Set<Long> ids = declined();
      if (refused.declined() != 0 && ids.add(refused.declined())) {
        directory
            .note(JoinStep.DECLINED_FILE)
            .write(ids.stream().map(id -> NoteLine.write(DECLINED, id)).toList());
      }
    } catch (StorageException e) {
      LOG.warn(
          "cannot store the refused id; the next start will not know of this refusal reason={}",
          e.getMessage());
    }
    return failure;
  }

  /** Marks the member's data as incomplete, and returns the exception that stops the member. */
  public DamagedException disqualify(String reason) {
    String line = reason.replaceAll("\\p{Cntrl}", "?");
    try {
      directory.memberNote(DISQUALIFIED).write(List.of(line));
    } catch (StorageException e) {
      LOG.warn(
          "cannot mark the data directory as incomplete: do not start it again reason={}",
          e.getMessage());
    }
    return disqualified(directory.root(), line);
  }

  /**
   * Works like {@link #disqualify}, and also records that the member has voted since its start
   * although its log lacks entries.
   */
  DamagedException disqualifyVoter(String reason) {
    try {
      directory.memberNote(VOTED).write(List.of(VOTED));
    } catch (StorageException e) {
      LOG.warn(
          "cannot record that this copied data directory has voted;"
              + " the cluster will not warn copy-voted reason={}",
          e.getMessage());
    }
    return disqualify(
        reason + ", and it has voted in an election, so acknowledged writes may be lost");
  }

  /** Returns whether {@link #disqualifyVoter} has marked this directory. */
  boolean hasVotedAsCopy() throws StorageException {
    return directory.memberNote(VOTED).read().isPresent();
  }

  /**
   * Checks that the member may start.
   *
   * @throws DamagedException if the member's data was marked as incomplete before this start
   */
  public void checkQualified() throws StorageException {
    checkQualified(directory.memberNote(DISQUALIFIED), directory.root());
  }

  /** Checks that the member may start, without opening its data directory. */
  public static void checkQualified(FileSystem files, Path root) throws StorageException {
    checkQualified(DataDir.memberNote(files, root, DISQUALIFIED), root);
  }

  private static void checkQualified(NoteFile note, Path root) throws StorageException {
    Optional<List<String>> mark = note.read();
    if (mark.isPresent()) {
      throw disqualified(root, String.join(" ", mark.get()));
    }
  }

  private static DamagedException disqualified(Path root, String reason) {
    return new DamagedException(
        Text.format(
            "storage: data directory %s must never vote again: %s; if the member has a newer directory, just discard this directory",
            root, reason),
        DISQUALIFIED,
        0);
  }

  /**
   * Records this start in the directory's history. If the file cannot be read or written, the
   * member still starts, but does not announce the start to its peers. They would otherwise mistake
   * the directory for an outdated copy at the next start.
   */
  public KnownDirectories start(StartupIdentity self, RandomGenerator random) {
    KnownDirectories stored = new KnownDirectories();
    try {
      List<String> lines = directory.memberNote(PEERS).read().orElse(List.of());
      stored = KnownDirectories.parse(lines);
      KnownDirectories started = KnownDirectories.parse(lines);
      started.start(self, random);
      store(started.lines());
      return started;
    } catch (StorageException | MalformedException e) {
      LOG.warn(
          "cannot record this start;"
              + " peers cannot tell this data directory from a copy reason={}",
          e.getMessage());
      return stored;
    }
  }

  void store(List<String> acquaintances) throws StorageException {
    directory.memberNote(PEERS).write(acquaintances);
  }
}
