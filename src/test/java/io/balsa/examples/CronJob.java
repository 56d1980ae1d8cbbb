package io.balsa.examples;

import com.cronutils.model.CronType;
import com.cronutils.model.definition.CronDefinitionBuilder;
import com.cronutils.model.time.ExecutionTime;
import com.cronutils.parser.CronParser;
import io.balsa.jdk.BalsaStore;
import io.balsa.jdk.Routine;
import java.time.LocalDateTime;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.time.ZonedDateTime;
import java.util.function.UnaryOperator;

/** The cron job without Spring of docs/jobs.md. */
final class CronJob {
  private CronJob() {}

  static UnaryOperator<LocalDateTime> cron(String expression) {
    CronParser parser = new CronParser(CronDefinitionBuilder.instanceDefinitionFor(CronType.UNIX));
    ExecutionTime times = ExecutionTime.forCron(parser.parse(expression));
    return time ->
        times
            .nextExecution(time.atZone(ZoneOffset.UTC))
            .map(ZonedDateTime::toLocalDateTime)
            .orElse(null);
  }

  static Routine scheduleReport(BalsaStore balsa, Runnable report) {
    return balsa
        .job("report", cron("30 2 * * MON-FRI"))
        .zone(ZoneId.of("Europe/Madrid"))
        .schedule(run -> report.run());
  }
}
