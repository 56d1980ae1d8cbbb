package io.balsa.deploy;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.balsa.kit.Subprocess;
import io.balsa.manual.Page;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collections;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Evaluates the manual's alert rules for jobs with {@code promtool}. */
class JobAlertsTest {
  @SuppressWarnings("InlineFormatString") // It is too long for that.
  private static final String TEST =
      """
      rule_files: [rules.yml]
      tests:
        - interval: 1m
          input_series:
            - {series: 'balsa_warnings', values: '%s'}
            - {series: 'balsa_jobs', values: '%s'}
            - {series: 'balsa_job_warning{name="invoices",warning="overdue"}', values: '%s'}
            - {series: 'balsa_job_last_success_timestamp{name="invoices"}', values: '%s'}
          promql_expr_test:
            - expr: count by (alertname) (ALERTS{alertstate="firing"})
              eval_time: 10m
              exp_samples: [%s]
      """;

  @ParameterizedTest(name = "{0}")
  @CsvSource({
    "healthy, 0, 1, 0, 1, ''",
    "overdue, 0, 1, 1, 1, BalsaJobWarning",
    "late, 0, 1, 0, -100000, InvoicesAreLate",
    "never succeeded, 0, 1, 0, NaN, InvoicesAreLate",
    "no quorum, 1, NaN, NaN, NaN, BalsaJobsAreUnreadable BalsaWarning InvoicesAreLate",
    "no instance, _, _, _, _, BalsaJobsAreUnreadable InvoicesAreLate"
  })
  void theRightAlertsFire(
      String situation,
      String clusterWarnings,
      String jobs,
      String warning,
      String success,
      String alerts,
      @TempDir Path directory)
      throws IOException {
    assumeTrue(Subprocess.isInstalled("promtool"), "promtool is not installed");
    String rules =
        Page.of("docs/operate.md").blocks().stream()
            .map(block -> block.text())
            .filter(text -> text.contains("BalsaJobWarning"))
            .findFirst()
            .orElseThrow();
    Files.writeString(
        directory.resolve("rules.yml"), "groups:\n- name: jobs\n  rules:\n" + rules.indent(2));
    String expected =
        Stream.of(alerts.split(" "))
            .filter(name -> !name.isEmpty())
            .map("{labels: '{alertname=\"%s\"}', value: 1}"::formatted)
            .collect(Collectors.joining(", "));
    Path test =
        Files.writeString(
            directory.resolve("test.yml"),
            TEST.formatted(
                series(clusterWarnings), series(jobs), series(warning), series(success), expected));

    assertThat(Subprocess.run("promtool", "test", "rules", test.toString()).ok())
        .as(situation)
        .contains("SUCCESS");
  }

  private static String series(String value) {
    return String.join(" ", Collections.nCopies(11, value));
  }
}
