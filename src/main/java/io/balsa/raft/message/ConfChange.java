package io.balsa.raft.message;

import io.balsa.data.ByteReader;
import io.balsa.data.ByteWriter;
import io.balsa.data.Bytes;
import io.balsa.data.MalformedException;
import java.util.ArrayList;
import java.util.List;

/**
 * A membership change: the data of an entry of type {@link EntryType#CONF_CHANGE} or {@link
 * EntryType#CONF_CHANGE_V2}. A change with several operations passes through a {@linkplain
 * ConfState#isJoint joint configuration}.
 *
 * @param transition whether to use a joint configuration, and how to leave it
 * @param operations applied in order
 * @param context application data, such as a request id or an address; the core does not read it
 */
public record ConfChange(Transition transition, List<Operation> operations, Bytes context) {
  /** The empty change, which leaves a joint configuration. */
  public static final ConfChange LEAVE_JOINT =
      new ConfChange(Transition.AUTO, List.of(), Bytes.EMPTY);

  private static final int OPERATION_BYTES_MIN = 2;

  /** Copies the list. */
  public ConfChange {
    operations = List.copyOf(operations);
  }

  /** How a change passes through the joint configuration (Raft paper §6). */
  public enum Transition {
    /** Joint only if there is more than one operation; the leader then leaves it automatically. */
    AUTO,
    /** Always joint; the leader leaves it automatically. */
    JOINT_IMPLICIT,
    /** Always joint; the application leaves it by proposing {@link ConfChange#LEAVE_JOINT}. */
    JOINT_EXPLICIT
  }

  /** The type of an operation on one member. */
  public enum OperationType {
    /** Adds a voter, or promotes a learner. */
    ADD_VOTER,
    /** Removes a voter or learner. */
    REMOVE,
    /** Changes nothing in the core; for changes of application data, such as an address. */
    UPDATE,
    /** Adds a learner, or demotes a voter. A learner receives the log, but counts for no quorum. */
    ADD_LEARNER
  }

  /**
   * One operation of a change.
   *
   * @param member the member's id; 0 makes the operation a no-op
   */
  public record Operation(OperationType type, long member) {
    @Override
    public String toString() {
      return type + " " + Message.name(member);
    }
  }

  /** Returns a change with one operation, the transition {@code AUTO} and no context. */
  public static ConfChange of(OperationType type, long member) {
    return new ConfChange(Transition.AUTO, List.of(new Operation(type, member)), Bytes.EMPTY);
  }

  /**
   * Returns whether this change leaves a joint configuration: it has no operations, and the
   * transition {@code AUTO}.
   */
  public boolean leavesJoint() {
    return operations.isEmpty() && transition == Transition.AUTO;
  }

  /**
   * Returns whether this change enters a joint configuration: it has several operations, or a
   * transition other than {@code AUTO}.
   */
  public boolean entersJoint() {
    return operations.size() > 1 || transition != Transition.AUTO;
  }

  /**
   * Returns whether the leader leaves the joint configuration automatically once this change is
   * applied.
   */
  public boolean leavesJointByItself() {
    return transition != Transition.JOINT_EXPLICIT;
  }

  /** Encodes this change as the data of an entry. {@link #LEAVE_JOINT} encodes to no bytes. */
  public Bytes encode() {
    if (equals(LEAVE_JOINT)) {
      return Bytes.EMPTY;
    }
    ByteWriter writer = new ByteWriter(16 + context.length());
    writer.u8(transition.ordinal()).varint(operations.size());
    for (Operation operation : operations) {
      writer.u8(operation.type().ordinal()).varint(operation.member());
    }
    return Bytes.wrap(writer.bytes(context).toArray());
  }

  /**
   * Decodes the data of an entry. Empty data is {@link #LEAVE_JOINT}.
   *
   * @throws MalformedException if the data is not an encoded change
   */
  public static ConfChange decode(Bytes data) throws MalformedException {
    if (data.isEmpty()) {
      return LEAVE_JOINT;
    }
    ByteReader reader = new ByteReader(data);
    Transition transition = constant(Transition.values(), reader.u8(), "transition");
    int count = reader.count(OPERATION_BYTES_MIN);
    List<Operation> operations = new ArrayList<>(count);
    for (int i = 0; i < count; i++) {
      OperationType type = constant(OperationType.values(), reader.u8(), "operation type");
      operations.add(new Operation(type, reader.varint()));
    }
    Bytes context = reader.bytes();
    reader.expectEnd();
    return new ConfChange(transition, operations, context);
  }

  /** Returns a description for logs, with only the size of the context. */
  @Override
  public String toString() {
    String text = leavesJoint() ? "leave joint" : transition + " " + operations;
    return context.isEmpty() ? text : text + ", context of " + context.length() + " bytes";
  }

  private static <T> T constant(T[] values, int ordinal, String name) throws MalformedException {
    if (ordinal >= values.length) {
      throw new MalformedException("conf change: unknown " + name + ": " + ordinal);
    }
    return values[ordinal];
  }
}
