package io.balsa.engine.replica.snapshot;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.data.Bytes;
import io.balsa.engine.disk.StoredValues;
import io.balsa.engine.disk.ValueOptions;
import io.balsa.engine.replica.state.StateMachine;
import io.balsa.mvcc.command.Command;
import io.balsa.mvcc.command.Op;
import io.balsa.raft.message.ConfState;
import io.balsa.raft.message.EntryId;
import io.balsa.raft.message.Snapshot;
import java.util.List;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

/** When a member looks for dead values: that takes time from its clients. */
class ValueWalkTest {
  private static final int SEGMENT_BYTES = 16 << 10;
  private static final Bytes VALUE = Bytes.wrap(new byte[1_000]);

  private final StoredValues values =
      new StoredValues(
          new TreeMap<>(),
          new ValueOptions(0, Long.MAX_VALUE, SEGMENT_BYTES, 1 << 10, SEGMENT_BYTES),
          written -> {});
  private final StateMachine state =
      StateMachine.genesis(
          new Snapshot(new EntryId(1, 1), ConfState.ofVoters(List.of(1L))), List.of(), values);
  private final ValueSweep sweep = new ValueSweep(values, state);

  /** Puts one key again and again; returns whether a walk was under way after any of the puts. */
  private boolean walksWhilePutting(int times) {
    boolean walked = false;
    for (int i = 0; i < times; i++) {
      state.store().apply(new Command.Write(Op.Put.of(Bytes.utf8("key"), VALUE, 0)));
      sweep.tick(false, Long.MAX_VALUE, 0);
      sweep.step(state, false);
      walked |= sweep.hasWork();
    }
    return walked;
  }

  @Test
  void beginsNoWalkWhileAllIsKeptAndOneWhenEnoughWasCompacted() {
    assertThat(walksWhilePutting(10_000)).isFalse();

    state.store().apply(new Command.Compact(state.store().revision()));
    while (state.store().compactStep(1_000)) {}
    assertThat(sweep.hasWork()).isFalse();
    int complete = values.completeSegments().size();
    for (int i = 0; i < 10; i++) {
      sweep.tick(false, Long.MAX_VALUE, 0);
      sweep.step(state, false);
    }

    assertThat(values.completeSegments()).as("of %d", complete).isEmpty();
  }
}
