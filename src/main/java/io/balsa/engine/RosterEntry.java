package io.balsa.engine;

import io.balsa.data.ByteReader;
import io.balsa.data.ByteWriter;
import io.balsa.data.MalformedException;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;

/** The entries of a managed cluster about its members. From {@link ClusterVersion#MANAGED} on. */
public sealed interface RosterEntry extends Envelope.Notice {
  /**
   * What the leader must know of a member to give it a vote.
   *
   * @param zone empty for none
   * @param release the highest cluster version that it knows
   */
  record Profile(String zone, int release) {
    public void encode(ByteWriter writer) {
      writer.text(zone).varint(release);
    }

    public static Profile decode(ByteReader reader) throws MalformedException {
      return new Profile(reader.text(), (int) reader.varint());
    }
  }

  /** Its proposer runs in managed mode, and stays or has begun to stop. */
  record Presence(Profile profile, boolean isLeaving) implements RosterEntry {}

  /** Its proposer no longer runs in managed mode. */
  record Withdrawal() implements RosterEntry {}

  /**
   * A step that changes no vote.
   *
   * @param basis as of an {@link Envelope.Change}
   * @param members those that it is about
   */
  record Mark(Step step, long basis, List<Long> members) implements RosterEntry {
    public Mark {
      members = List.copyOf(members);
    }
  }

  /**
   * Something that the cluster did by itself.
   *
   * @param clockMillis when it was decided, by the clock of its proposer
   * @param reason what and why, for people
   */
  record Step(Kind kind, long clockMillis, String reason) {
    // Each is at the index of its number in the log and in snapshots: only append.
    private static final List<Kind> KINDS =
        List.of(
            Kind.ENROLL,
            Kind.PROMOTE,
            Kind.SWAP,
            Kind.SHRINK,
            Kind.DISMISS,
            Kind.ABSENT,
            Kind.FORGET,
            Kind.UPGRADE,
            Kind.HEAL,
            Kind.COPY_VOTED);

    public Step {
      reason = reason.replaceAll("\\p{Cntrl}", "?"); // It quotes names and URLs.
    }

    public void encode(ByteWriter writer) {
      encode(kind, writer).fixed64(clockMillis).text(reason);
    }

    public static Step decode(ByteReader reader) throws MalformedException {
      return new Step(decodeKind(reader), reader.fixed64(), reader.text());
    }

    public static ByteWriter encode(Kind kind, ByteWriter writer) {
      return writer.u8(KINDS.indexOf(kind));
    }

    public static Kind decodeKind(ByteReader reader) throws MalformedException {
      int kind = reader.u8();
      if (kind >= KINDS.size()) {
        throw new MalformedException("entry: unknown kind of step: " + kind);
      }
      return KINDS.get(kind);
    }
  }

  /** The kinds of steps. */
  enum Kind {
    /** A process became a learner. */
    ENROLL,
    /** The same for a process whose data was corrupt or a copy. */
    HEAL,
    /** The same for a copy that has voted. From {@link ClusterVersion#LINEAGE} on. */
    COPY_VOTED,
    /** The number of voters rose. */
    PROMOTE,
    /** A learner took a voter's vote. */
    SWAP,
    /** The number of voters fell, because of announced stops. */
    SHRINK,
    /** Stopping members may exit. */
    DISMISS,
    /** A silent learner no longer counts, until it returns. */
    ABSENT,
    /** An absent learner is no member any more. It may enroll again. */
    FORGET,
    /** All members have a newer release: the time in which it can be rolled back has begun. */
    UPGRADE;

    /** For logs, metrics and documents. */
    public String label() {
      return name().toLowerCase(Locale.ROOT).replace('_', '-');
    }
  }

  /** Writes an entry without its kind of envelope. */
  static void encode(RosterEntry entry, ByteWriter writer) {
    if (entry instanceof Presence presence) {
      presence.profile().encode(writer.u8(1));
      writer.bool(presence.isLeaving());
    } else if (entry instanceof Mark mark) {
      mark.step().encode(writer.u8(2));
      writer.fixed64(mark.basis()).varint(mark.members().size());
      mark.members().forEach(writer::fixed64);
    } else {
      writer.u8(3);
    }
  }

  /** Reads what {@link #encode} wrote. */
  static RosterEntry decode(ByteReader reader) throws MalformedException {
    int kind = reader.u8();
    return switch (kind) {
      case 1 -> new Presence(Profile.decode(reader), reader.bool());
      case 2 -> {
        Step step = Step.decode(reader);
        long basis = reader.fixed64();
        List<Long> members = new ArrayList<>();
        for (int left = reader.count(Long.BYTES); left > 0; left--) {
          members.add(reader.fixed64());
        }
        yield new Mark(step, basis, members);
      }
      case 3 -> new Withdrawal();
      default -> throw new MalformedException("entry: unknown kind for the roster: " + kind);
    };
  }
}
