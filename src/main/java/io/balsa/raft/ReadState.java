package io.balsa.raft;

/**
 * The response to {@link RawNode#readIndex}. The read is linearizable if it is served after this
 * member has applied {@code index} (Raft thesis §6.4).
 *
 * @param index the leader's commit index when it processed the request
 * @param context the value passed to {@code readIndex}
 */
public record ReadState(long index, long context) {
  @Override
  public String toString() {
    return "context " + context + " at " + index;
  }
}
