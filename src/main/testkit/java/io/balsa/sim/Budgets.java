package io.balsa.sim;

import io.balsa.engine.MemoryBudget;
import io.balsa.engine.disk.ValueOptions;
import io.balsa.engine.replica.EngineInsight;

/** Judges, after each turn of a replica, that it keeps within the shares of its memory budget. */
final class Budgets {
  private static final long STEP_BYTES = 2 << 20; // Of the values that one step may handle.

  private Budgets() {}

  static void check(Simulation world, SimMember member) {
    MemoryBudget budget = member.resources.budget();
    ValueOptions values = member.resources.values();
    EngineInsight.Memory used = EngineInsight.memory(member.replica());
    long request = Resources.REQUEST_BYTES_MAX;
    // Each member may take one write that the others do not know of.
    long writes = world.members().size() * FillClient.INDEX_BYTES_MAX;
    within(member, "index", used.indexBytes(), budget.indexBytes(), writes);
    long valueBytes = values.recentBytesMax() / 2 * 3 + values.transitBytes();
    within(member, "values", used.valueBytes(), valueBytes, STEP_BYTES);
    // The client port has the rest of these three shares.
    within(member, "answers", used.answerBytes(), budget.answerBytes() / 2, 2 * request);
    // A watch that takes no parts gets a revision whole: a write with the values before it, or the
    // deletion of all keys.
    long revision = Math.max(2 * request, Math.min(budget.indexBytes(), FillClient.ALL_BYTES_MAX));
    within(member, "watches", used.watchBytes(), budget.watchBytes() / 2, revision);
    within(member, "proposals", used.proposalBytes(), budget.requestBytes() / 4, request);
    if (used.isAnswerParked()) {
      world.coverage.count(Rare.ANSWER_WAITED_FOR_MEMORY);
    }
    if (used.wantsCompaction()) {
      world.coverage.count(Rare.COMPACTION_FOR_MEMORY);
    }
  }

  private static void within(SimMember member, String name, long used, long share, long beyond) {
    if (used > share + beyond) {
      throw new Violation(
          "member %x has %d bytes of %s: its share is %d, and %d more are tolerated"
              .formatted(member.id, used, name, share, beyond));
    }
  }
}
