package io.balsa.wire;

import io.balsa.data.Checks;
import io.balsa.data.ProtoWriter;
import io.balsa.raft.message.ConfState;
import io.balsa.raft.message.Entry;
import io.balsa.raft.message.Message;
import java.util.List;

/** Writes raft messages, each as a nested {@code RaftMessage}; last field first. */
final class MessageWriter implements Message.Handler {
  private final ProtoWriter out;

  MessageWriter(ProtoWriter out) {
    this.out = out;
  }

  /** Writes {@code message} as field {@code field} of the message around it. */
  void write(int field, Message message) {
    int end = out.size();
    message.deliverTo(this);
    out.number(3, message.term());
    out.fixed64(2, message.to());
    out.fixed64(1, message.from());
    out.message(field, end);
  }

  @Override
  public void onPropose(Message.Propose message) {
    int end = out.size();
    writeEntries(1, message.entries());
    out.message(4, end);
  }

  @Override
  public void onAppendRequest(Message.AppendRequest message) {
    int end = out.size();
    writeEntries(4, message.entries());
    out.number(3, message.commit());
    out.number(2, message.previous().index());
    out.number(1, message.previous().term());
    out.message(5, end);
  }

  @Override
  public void onAppendResponse(Message.AppendResponse message) {
    int end = out.size();
    out.number(4, message.hint().index());
    out.number(3, message.hint().term());
    out.bool(2, message.rejected());
    out.number(1, message.index());
    out.message(6, end);
  }

  @Override
  public void onVoteRequest(Message.VoteRequest message) {
    int end = out.size();
    out.bool(4, message.transfer());
    out.bool(3, message.preVote());
    out.number(2, message.last().index());
    out.number(1, message.last().term());
    out.message(7, end);
  }

  @Override
  public void onVoteResponse(Message.VoteResponse message) {
    int end = out.size();
    out.bool(2, message.rejected());
    out.bool(1, message.preVote());
    out.message(8, end);
  }

  @Override
  public void onInstallSnapshot(Message.InstallSnapshot message) {
    int end = out.size();
    ConfState state = message.snapshot().confState();
    out.bool(5, state.autoLeave());
    out.fixed64s(4, state.learnersNext());
    out.fixed64s(3, state.learners());
    out.fixed64s(2, state.votersOutgoing());
    out.fixed64s(1, state.voters());
    out.message(3, end);
    out.number(2, message.snapshot().last().index());
    out.number(1, message.snapshot().last().term());
    out.message(9, end);
  }

  @Override
  public void onHeartbeat(Message.Heartbeat message) {
    int end = out.size();
    out.number(2, message.readPosition());
    out.number(1, message.commit());
    out.message(10, end);
  }

  @Override
  public void onHeartbeatResponse(Message.HeartbeatResponse message) {
    int end = out.size();
    out.number(1, message.readPosition());
    out.message(11, end);
  }

  @Override
  public void onTimeoutNow(Message.TimeoutNow message) {
    out.message(12, out.size());
  }

  @Override
  public void onTransferLeader(Message.TransferLeader message) {
    out.message(13, out.size());
  }

  @Override
  public void onReadIndexRequest(Message.ReadIndexRequest message) {
    int end = out.size();
    out.fixed64(1, message.context());
    out.message(14, end);
  }

  @Override
  public void onReadIndexResponse(Message.ReadIndexResponse message) {
    int end = out.size();
    out.fixed64(2, message.context());
    out.number(1, message.index());
    out.message(15, end);
  }

  @Override
  public void onProposeRefused(Message.ProposeRefused message) {
    int end = out.size();
    out.text(3, message.detail());
    out.text(2, message.code());
    out.fixed64s(1, message.proposals());
    out.message(16, end);
  }

  @Override
  public void onSignal(Message.Signal message) {
    int end = out.size();
    SignalCodec.write(out, message.content());
    out.message(17, end);
  }

  @Override
  public void onStorageAppend(Message.StorageAppend message) {
    refuseLocal(message);
  }

  @Override
  public void onStorageAppendResponse(Message.StorageAppendResponse message) {
    refuseLocal(message);
  }

  @Override
  public void onStorageApply(Message.StorageApply message) {
    refuseLocal(message);
  }

  @Override
  public void onStorageApplyResponse(Message.StorageApplyResponse message) {
    refuseLocal(message);
  }

  private void writeEntries(int field, List<Entry> entries) {
    for (int i = entries.size() - 1; i >= 0; i--) {
      Entry entry = entries.get(i);
      int end = out.size();
      out.bytes(4, entry.data());
      out.number(3, entry.type().ordinal());
      out.number(2, entry.index());
      out.number(1, entry.term());
      out.message(field, end);
    }
  }

  private static void refuseLocal(Message message) {
    Checks.invariant(
        false, "wire: a message to a local thread must not leave: %s", message.getClass());
  }
}
