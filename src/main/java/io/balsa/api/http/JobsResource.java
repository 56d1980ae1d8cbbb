package io.balsa.api.http;

import io.balsa.client.job.JobReport;
import io.balsa.client.recipe.RecipeKeys;
import io.balsa.protocol.JsonWriter;
import java.util.List;
import java.util.function.Consumer;

/** Serves {@code /v1/jobs}, which lists a {@link JobReport} for each job, one page at a time. */
final class JobsResource {
  // This bounds the JSON that one event loop task parses. No valid job record is long enough to be
  // truncated.
  static final int VALUE_BYTES_MAX = 16 << 10;

  private static final List<String> PARAMETERS = List.of("after", "timeoutMs");

  private JobsResource() {}

  static void serve(Exchange exchange) {
    GroupedRead page = new GroupedRead(exchange, RecipeKeys.JOBS, VALUE_BYTES_MAX);
    page.start(
        exchange.query(PARAMETERS),
        reply -> {
          if (page.isLong()) {
            JsonReply.sendPaced(exchange, () -> parts(page));
          } else {
            JsonReply.send(exchange, reply, parts(page));
          }
        });
  }

  private static List<Consumer<JsonWriter>> parts(GroupedRead page) {
    return page.parts(
        "jobs",
        JobReport.of(page.items(), System.currentTimeMillis()),
        (json, job) -> job.toJson().forEach(field -> json.value(field.getKey(), field.getValue())));
  }
}
