package io.balsa.sim;

import io.balsa.data.Bytes;
import io.balsa.data.MalformedException;
import io.balsa.engine.DiskInput;
import io.balsa.engine.Envelope;
import io.balsa.engine.RaftInput;
import io.balsa.engine.disk.DiskWriter;
import io.balsa.engine.disk.MembershipFiles;
import io.balsa.engine.membership.identity.DirectoryHistory;
import io.balsa.engine.membership.probe.JoinAnswer;
import io.balsa.engine.membership.probe.PeerAnswer;
import io.balsa.engine.request.Request;
import io.balsa.raft.message.ConfChange;
import io.balsa.raft.message.Entry;
import io.balsa.raft.message.EntryType;
import io.balsa.storage.file.DamagedException;
import io.balsa.storage.file.StorageException;
import java.util.List;
import java.util.TreeMap;

/**
 * Deliberate membership bugs that prove that the simulation's checks can fail. Each names the
 * violation that it must cause.
 */
enum MembershipFlaw {
  NONE("", null),

  /** A peer that has its port but does not answer counts as absent. */
  SILENCE_IS_CONSENT("a second cluster is founded", MembershipFault.WIPE_MAJORITY) {
    @Override
    PeerAnswer answer(PeerAnswer given) {
      return given instanceof PeerAnswer.None none && none.cause() == PeerAnswer.Cause.SLOW
          ? new PeerAnswer.None(PeerAnswer.Cause.ABSENT, none.detail())
          : given;
    }
  },

  /** A member grants an id to every process that asks. */
  GRANTS_TO_ALL("two processes were admitted", MembershipFault.NAMESAKE) {
    @Override
    PeerAnswer answer(PeerAnswer given) {
      return given instanceof JoinAnswer grant && grant.verdict() == JoinAnswer.Verdict.REFUSED
          ? new JoinAnswer(grant.from(), JoinAnswer.Verdict.GRANTED, "")
          : given;
    }
  },

  /** A member's newest stream replaces the older one, even if it comes from another process. */
  NEWEST_STREAM_WINS("hears two processes", MembershipFault.CLONE) {
    @Override
    DirectoryHistory told(DirectoryHistory own) {
      return new DirectoryHistory(0, 0, List.of(), own.founders(), own.hasHistory());
    }
  },

  /** Members compare only their own directories, not those of the other founders. */
  FOUNDERS_ARE_NOT_COMPARED("histories are mixed", MembershipFault.WIPE_WITNESS) {
    @Override
    boolean canShow(MembershipWorld world) {
      return !world.isDiscovered && world.founderCount() == 3;
    }

    @Override
    DirectoryHistory told(DirectoryHistory own) {
      return new DirectoryHistory(
          own.directory(), own.starts(), own.runs(), new TreeMap<>(), own.hasHistory());
    }
  },

  /** A member ends when it finds its log incomplete, but does not write that down. */
  DAMAGE_IS_FORGOTTEN("runs on a disk that it has found incomplete", MembershipFault.REVERT) {
    @Override
    void disk(DiskInput input, DiskWriter disk) throws StorageException {
      if (input instanceof DiskInput.Disqualify damage) {
        throw new DamagedException(damage.reason(), MembershipFiles.DISQUALIFIED, 0);
      }
      disk.handle(input);
    }
  },

  /** A learner that sees a vacancy is promoted, whatever has happened since. */
  VACANCY_IS_NOT_CHECKED("a vacancy is filled twice", MembershipFault.VACANCY) {
    @Override
    boolean canShow(MembershipWorld world) {
      return world.votersMax > 0;
    }

    @Override
    RaftInput toRaft(RaftInput input) {
      return input instanceof RaftInput.Propose propose
          ? new RaftInput.Propose(
              propose.term(), propose.entries().stream().map(MembershipFlaw::withoutLimit).toList())
          : input;
    }
  },

  /** The leader does not count who would be left. */
  QUORUM_IS_NOT_CHECKED("has lost the quorum", MembershipFault.REMOVAL_IN_OUTAGE) {
    @Override
    Request asked(Request request) {
      return request instanceof Request.MemberRemove remove
          ? new Request.MemberRemove(remove.member(), true)
          : request;
    }
  };

  /** A part of the message of the violation. */
  final String symptom;

  /** The only kind of fault in a run with this flaw, so that it is found soon; null for all. */
  final MembershipFault fault;

  MembershipFlaw(String symptom, MembershipFault fault) {
    this.fault = fault;
    this.symptom = symptom;
  }

  /** Returns whether this bug can have a visible effect in the given world. */
  boolean canShow(MembershipWorld world) {
    return world.founderCount() > 1;
  }

  /** Lets the bug alter a response before a joining process receives it. */
  PeerAnswer answer(PeerAnswer given) {
    return given;
  }

  /** Lets the bug alter the directory history that a member sends to its peers. */
  DirectoryHistory told(DirectoryHistory own) {
    return own;
  }

  Request asked(Request request) {
    return request;
  }

  RaftInput toRaft(RaftInput input) {
    return input;
  }

  void disk(DiskInput input, DiskWriter disk) throws StorageException {
    disk.handle(input);
  }

  private static Entry withoutLimit(Entry entry) {
    if (entry.type() == EntryType.NORMAL) {
      return entry;
    }
    try {
      ConfChange change = ConfChange.decode(entry.data());
      Envelope envelope = Envelope.decode(change.context());
      Envelope.Change asked = (Envelope.Change) envelope.payload();
      if (asked.votersMax() == 0) {
        return entry;
      }
      Bytes payload = Envelope.encode(new Envelope.Change(asked.member(), false));
      Bytes context = Envelope.seal(envelope.origin(), envelope.number(), payload);
      return Entry.proposal(
          entry.type(), new ConfChange(change.transition(), change.operations(), context).encode());
    } catch (MalformedException e) {
      throw new AssertionError(e);
    }
  }
}
