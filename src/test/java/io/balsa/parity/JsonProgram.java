package io.balsa.parity;

import java.util.Map;

/** The calls of a {@link RandomProgram} as requests to the JSON gateway; it has no watches. */
public final class JsonProgram {
  private static final Map<String, String> PATHS =
      Map.of(
          "Range", "/v3/kv/range",
          "Put", "/v3/kv/put",
          "DeleteRange", "/v3/kv/deleterange",
          "Txn", "/v3/kv/txn",
          "Compact", "/v3/kv/compaction",
          "LeaseGrant", "/v3/lease/grant",
          "LeaseRevoke", "/v3/lease/revoke",
          "LeaseTimeToLive", "/v3/lease/timetolive",
          "LeaseKeepAlive", "/v3/lease/keepalive",
          "LeaseLeases", "/v3/lease/leases");

  /** What is posted, and where. */
  public record Post(String path, String json) {
    static Post of(Call<?, ?> call) {
      return new Post(PATHS.get(call.method().methodName()), JsonPort.print(call.request()));
    }
  }

  private final RandomProgram program;

  public JsonProgram(long seed) {
    program = new RandomProgram(seed, false);
  }

  /** The next call. */
  public Post next() {
    while (true) {
      if (program.next() instanceof Call<?, ?> call) {
        return Post.of(call);
      }
    }
  }

  /** The last call was answered at this revision. */
  public void learn(long revision) {
    program.learn(revision);
  }
}
