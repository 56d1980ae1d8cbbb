package io.balsa.parity;

import io.balsa.kit.Seed;
import io.vertx.core.json.Json;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The same random program by the JSON gateway. */
@Tag("slow")
class JsonParityTest {
  private static final String NAME = "JsonParityTest";

  private final long seed = Seed.of(JsonParityTest.class);

  /** What came back, without what two clusters differ in. */
  private record Response(int status, String type, Object body) {
    static Response of(JsonPort.Response response) {
      return new Response(
          response.status(), response.type(), masked(Json.decodeValue(response.body())));
    }

    /** The gateway of etcd 3.4 answers FAILED_PRECONDITION with 412; later ones with 400. */
    static Response ofEtcd(JsonPort.Response response) {
      Response found = of(response);
      return found.status() == 412 ? new Response(400, found.type(), found.body()) : found;
    }

    long revision() {
      JsonObject header = body instanceof JsonObject json ? json.getJsonObject("header") : null;
      return header == null ? 0 : Long.parseLong(header.getString("revision"));
    }
  }

  @Test
  void aRandomProgramIsAnsweredAsByEtcd() throws Exception {
    run(seed, Integer.getInteger("parity.calls", 600), true);
  }

  @Test
  void aRandomProgramIsAnsweredAsByEtcdWithoutACache() throws Exception {
    run(seed, Integer.getInteger("parity.calls", 600), false);
  }

  @Test
  void longProgramsAreAnsweredAsByEtcd() throws Exception {
    int calls = Integer.getInteger("parity.calls", 1_000);
    LongPrograms.run(seed, each -> run(each, calls, each % 2 == 0));
  }

  private static void run(long seed, int calls, boolean hasCache) throws Exception {
    long start = System.nanoTime();
    try (Twins twins = hasCache ? Twins.start("etcd") : Twins.startWithoutCache("etcd")) {
      System.out.printf("%s: seed %d, %d calls, cache %b%n", NAME, seed, calls, hasCache);
      JsonPort etcd = new JsonPort(twins, twins.etcdPort());
      JsonPort balsa = new JsonPort(twins, twins.balsaPort());
      RandomProgram program = new RandomProgram(seed, false);
      Dialogue dialogue = new Dialogue(NAME, seed);
      WatchTwins watches =
          new WatchTwins(
              dialogue,
              etcd::watch,
              balsa::watch,
              new GrpcPort(twins, twins.etcdPort())::watch,
              new GrpcPort(twins, twins.balsaPort())::watch);
      for (int i = 0; i < calls; i++) {
        ProgramStep step = program.next();
        if (step instanceof Call<?, ?> call) {
          watches.before(call);
          JsonProgram.Post post = JsonProgram.Post.of(call);
          String path = post.path();
          String json = post.json();
          Response response =
              dialogue.add(
                  path + " " + json,
                  etcd.send(path, json).map(Response::ofEtcd),
                  balsa.send(path, json).map(Response::of));
          watches.after(call, response.revision());
          program.learn(response.revision());
        } else {
          watches.take((WatchStep) step);
        }
      }
      watches.compare();
      System.out.printf(
          "%s: seed %d: watches saw %d events; %.1f s%n",
          NAME, seed, watches.events(), (System.nanoTime() - start) / 1e9);
    }
  }

  private static Object masked(Object value) {
    if (value instanceof JsonObject json) {
      JsonObject masked = new JsonObject();
      json.forEach(field -> masked.put(field.getKey(), masked(field.getValue())));
      for (String id : new String[] {"cluster_id", "member_id", "raft_term"}) {
        if (masked.getValue(id) instanceof String) {
          masked.put(id, "some");
        }
      }
      if (masked.containsKey("code")) {
        masked.remove("error"); // The text once more, for clients of older gateways.
      }
      if (masked.containsKey("grantedTTL")) {
        masked.put("TTL", "some"); // The time runs.
      }
      for (String list : new String[] {"keys", "leases"}) { // Nobody promises their order.
        if (masked.getValue(list) instanceof JsonArray unordered) {
          masked.put(list, unordered.stream().map(Object::toString).sorted().toList());
        }
      }
      return masked;
    }
    if (value instanceof JsonArray list) {
      JsonArray masked = new JsonArray();
      list.forEach(each -> masked.add(masked(each)));
      return masked;
    }
    return value;
  }
}
