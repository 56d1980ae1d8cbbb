package io.balsa.cluster.locks;

import io.balsa.client.BalsaClient;
import io.balsa.client.BalsaClientOptions;
import io.balsa.client.JobOptions;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import java.io.IOException;
import java.time.LocalTime;
import java.time.ZoneOffset;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;

/**
 * Runs the clients of {@link IdleJobsCost} until its standard input ends. All clients schedule the
 * same daily jobs, which are due in twelve hours. It also runs on the jar of the last release, and
 * so can use only that release's API.
 */
final class IdleClients {
  static final int CLIENTS = 200;
  static final int JOBS = 5;
  static final String READY = "all clients are connected";

  private IdleClients() {}

  /** Takes the members' client URLs, and spreads the clients evenly over them. */
  public static void main(String[] urls) throws IOException {
    Vertx vertx = Vertx.vertx();
    LocalTime due = LocalTime.now(ZoneOffset.UTC).plusHours(12).truncatedTo(ChronoUnit.MINUTES);
    JobOptions daily = new JobOptions().setTimeOfDay(due.toString()).setZone("UTC");
    List<String> endpoints = new ArrayList<>(List.of(urls));
    for (int i = 0; i < CLIENTS; i++) {
      Collections.rotate(endpoints, 1);
      BalsaClient client =
          BalsaClient.create(vertx, new BalsaClientOptions().setEndpoints(List.copyOf(endpoints)));
      client.get("connected").await();
      for (int job = 0; job < JOBS; job++) {
        client.job("daily-" + job, daily).schedule(run -> Future.succeededFuture());
      }
    }
    System.out.println(READY);
    System.in.readAllBytes();
    System.exit(0);
  }
}
