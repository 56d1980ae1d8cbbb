package io.balsa.growth;

import io.balsa.kit.TestMember;
import java.time.Duration;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;

/** Calls that send a request keep nothing but the store's history. */
@Tag("slow")
class RequestGrowthTest extends GrowthCases {
  private static final int ROUNDS = 6;

  /**
   * The classes of the store's history, log and sessions, whose limits {@code HeapBudgetTest}
   * checks, and of the code that the JVM links while it warms up.
   */
  private static final Pattern HISTORY_AND_CODE =
      Pattern.compile(
          "io\\.balsa\\.(mvcc|raft|storage|engine|data)\\..*|\\[[BIJ]|java\\.util\\.TreeMap\\$Entry"
              + "|(\\[L)?java\\.lang\\.(Long|String|Class;?|invoke\\..*)");

  @Override
  void checkRequests(Executable round) throws Throwable {
    assertNoGrowth(ROUNDS, HISTORY_AND_CODE, round);
  }

  @Test
  void closedClientsKeepNothing() throws Throwable {
    TestMember member = TestMember.start(vertx, TestMember.options(directory));
    try {
      member.awaitReady();
      // Vert.x sometimes fails to cancel the timer of a connection attempt. That timer keeps its
      // client until the request timeout.
      assertNoGrowth(
          ROUNDS,
          HISTORY_AND_CODE,
          Duration.ofSeconds(15),
          () -> VertxCalls.briefClients(vertx, member.url()));
      checkRequests(() -> JdkCalls.briefClients(member.url()));
    } finally {
      member.stop();
    }
  }
}
