package io.balsa.sim;

import io.balsa.data.Bytes;
import io.balsa.data.MalformedException;
import io.balsa.engine.DiskInput;
import io.balsa.engine.Envelope;
import io.balsa.engine.RaftInput;
import io.balsa.engine.disk.DiskWriter;
import io.balsa.engine.disk.MembershipNotes;
import io.balsa.engine.membership.JoinAnswer;
import io.balsa.engine.membership.PeerAnswer;
import io.balsa.engine.membership.Provenance;
import io.balsa.raft.message.ConfChange;
import io.balsa.raft.message.Entry;
import io.balsa.raft.message.EntryType;
import io.balsa.storage.file.DamagedException;
import io.balsa.storage.file.StorageException;
import java.util.List;
import java.util.TreeMap;
import java.util.function.UnaryOperator;

/** A mistake in membership made on purpose, and the symptom by which it must be found. */
enum MembershipFlaw {
  NONE(""),

  /** A peer that has its port but does not answer counts as absent. */
  SILENCE_IS_CONSENT("a second cluster is founded") {
    @Override
    PeerAnswer answer(PeerAnswer given) {
      return given instanceof PeerAnswer.None none && none.cause() == PeerAnswer.Cause.SLOW
          ? new PeerAnswer.None(PeerAnswer.Cause.ABSENT, none.detail())
          : given;
    }
  },

  /** A member grants an id to every process that asks. */
  GRANTS_TO_ALL("two processes were admitted") {
    @Override
    PeerAnswer answer(PeerAnswer given) {
      return given instanceof JoinAnswer grant && grant.verdict() == JoinAnswer.Verdict.REFUSED
          ? new JoinAnswer(grant.from(), JoinAnswer.Verdict.GRANTED, "")
          : given;
    }
  },

  /** The newest stream of a member replaces the older, whatever process it is of. */
  NEWEST_STREAM_WINS("hears two processes") {
    @Override
    Provenance told(Provenance own) {
      return new Provenance(0, 0, List.of(), own.founders(), own.hasHistory());
    }
  },

  /** Members compare only their own directories, not those of the other founders. */
  FOUNDERS_ARE_NOT_COMPARED("histories are mixed") {
    @Override
    Provenance told(Provenance own) {
      return new Provenance(
          own.directory(), own.starts(), own.runs(), new TreeMap<>(), own.hasHistory());
    }
  },

  /** A member ends when it finds its log incomplete, but does not write that down. */
  DAMAGE_IS_FORGOTTEN("runs on a disk that it has found incomplete") {
    @Override
    void disk(DiskInput input, DiskWriter disk) throws StorageException {
      if (input instanceof DiskInput.Disqualify damage) {
        throw new DamagedException(damage.reason(), MembershipNotes.DISQUALIFIED, 0);
      }
      disk.handle(input);
    }
  },

  /** A learner that sees a vacancy is promoted, whatever has happened since. */
  VACANCY_IS_NOT_CHECKED("a vacancy is filled twice") {
    @Override
    RaftInput toRaft(RaftInput input) {
      return withChanges(input, change -> new Envelope.Change(change.member(), change.force()));
    }
  },

  /** The leader does not count who would be left. */
  QUORUM_IS_NOT_CHECKED("has lost the quorum") {
    @Override
    RaftInput toRaft(RaftInput input) {
      return withChanges(
          input,
          change ->
              change.votersMax() > 0
                  ? change
                  : new Envelope.Change(change.member(), true, 0, change.basis()));
    }
  };

  /** A part of the message of the violation. */
  final String symptom;

  MembershipFlaw(String symptom) {
    this.symptom = symptom;
  }

  /** An answer as a joining process gets it. */
  PeerAnswer answer(PeerAnswer given) {
    return given;
  }

  /** What a member tells its peers. */
  Provenance told(Provenance own) {
    return own;
  }

  RaftInput toRaft(RaftInput input) {
    return input;
  }

  void disk(DiskInput input, DiskWriter disk) throws StorageException {
    disk.handle(input);
  }

  private static RaftInput withChanges(RaftInput input, UnaryOperator<Envelope.Change> flaw) {
    return input instanceof RaftInput.Propose propose
        ? new RaftInput.Propose(
            propose.term(), propose.entries().stream().map(entry -> changed(entry, flaw)).toList())
        : input;
  }

  private static Entry changed(Entry entry, UnaryOperator<Envelope.Change> flaw) {
    if (entry.type() == EntryType.NORMAL) {
      return entry;
    }
    try {
      ConfChange change = ConfChange.decode(entry.data());
      Envelope envelope = Envelope.decode(change.context());
      Bytes payload = Envelope.encode(flaw.apply((Envelope.Change) envelope.payload()));
      Bytes context = Envelope.seal(envelope.origin(), envelope.number(), payload);
      return Entry.proposal(
          entry.type(), new ConfChange(change.transition(), change.operations(), context).encode());
    } catch (MalformedException e) {
      throw new AssertionError(e);
    }
  }
}
