package io.balsa.raft.explore;

/**
 * Something that happens to one member.
 *
 * @param argument the message, configuration change, context of a read or member of a load, else
 *     null
 */
record Event(Kind kind, Object argument) {
  enum Kind {
    DELIVER,
    CAMPAIGN,
    TICK,
    HEARTBEAT,
    PROPOSE,
    CHANGE,
    READ,
    COMPACT,
    LOAD,
    CRASH,
    STORE,
    APPLY
  }

  @Override
  public String toString() {
    return argument == null ? kind.name() : kind + " " + argument;
  }
}
