package io.balsa.verticle.trace;

import io.balsa.engine.DiskInput;
import io.balsa.engine.Outbox;
import io.balsa.engine.PeerInput;
import io.balsa.engine.RaftInput;
import io.balsa.engine.ReplicaInput;
import io.balsa.engine.ValueInput;
import io.balsa.engine.request.Answers;
import io.balsa.engine.request.Leadership;
import io.balsa.raft.message.Message;
import io.balsa.verticle.trace.Traces.Stage;
import io.balsa.wire.Frame;

/** Passes on what the parts of a member send to each other, and sees from it how entries move. */
public final class TracedOutbox implements Outbox {
  private final Outbox out;
  private final Traces traces;
  private final long member;

  /** Sends with {@code out} what the parts of {@code member} send. */
  public TracedOutbox(Outbox out, Traces traces, long member) {
    this.out = out;
    this.traces = traces;
    this.member = member;
  }

  @Override
  public void toRaft(RaftInput input) {
    if (input instanceof RaftInput.Propose propose) {
      propose
          .traces()
          .forEach((number, trace) -> traces.add(new Frame.Trace(member, number, trace.headers())));
    } else if (input instanceof RaftInput.Stored stored) {
      for (Message.StorageAppend append : stored.batches()) {
        traces.end(Stage.SYNC, append.entries());
      }
    } else if (input instanceof RaftInput.Applied applied) {
      traces.end(Stage.APPLY, applied.batch().entries());
    }
    out.toRaft(input);
  }

  @Override
  public void toDisk(DiskInput input) {
    if (input instanceof DiskInput.Append append) {
      for (Message.StorageAppend batch : append.batches()) {
        traces.begin(Stage.SYNC, batch.entries());
      }
    }
    out.toDisk(input);
  }

  @Override
  public void toReplica(ReplicaInput input) {
    if (input instanceof ReplicaInput.Committed committed) {
      traces.begin(Stage.APPLY, committed.batch().entries());
    }
    out.toReplica(input);
  }

  @Override
  public void toValues(ValueInput input) {
    out.toValues(input);
  }

  @Override
  public void toPeers(PeerInput input) {
    out.toPeers(input);
  }

  @Override
  public void toClient(String address, Answers answers) {
    out.toClient(address, answers);
  }

  @Override
  public void leadership(Leadership leadership) {
    out.leadership(leadership);
  }

  @Override
  public void dismissed() {
    out.dismissed();
  }

  @Override
  public void removed() {
    out.removed();
  }
}
