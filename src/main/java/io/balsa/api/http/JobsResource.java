package io.balsa.api.http;

import io.balsa.client.job.JobReport;
import io.balsa.client.recipe.RecipeKeys;
import java.util.List;

/** Serves {@code /v1/jobs}, which lists a {@link JobReport} for each job, one page at a time. */
final class JobsResource {
  // The longest value that is read. No valid job record is long enough to be truncated.
  static final int VALUE_BYTES_MAX = 16 << 10;

  private static final List<String> PARAMETERS = List.of("after", "timeoutMs");

  private JobsResource() {}

  static void serve(Exchange exchange) {
    new GroupedRead(exchange, RecipeKeys.JOBS, VALUE_BYTES_MAX)
        .serveByWorker(
            exchange.query(PARAMETERS),
            "jobs",
            items -> JobReport.of(items, System.currentTimeMillis()),
            (json, job) -> GroupedRead.writeFields(json, job.toJson()));
  }
}
