package app;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ComparisonTest extends Cluster {
  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          normal       |                                      | 0 | started
          lazy         | spring.main.lazy-initialization=true | 0 | started
          failed-start |                                      | 1 | ''
          shutdown     |                                      | 0 | started
          restart      |                                      | 0 | started restarted
          in-parent    |                                      | 0 | started child-closed
          in-child     |                                      | 0 | started
          aot          | spring.aot.enabled=true              | 0 | started
          training     | spring.context.exit=onRefresh        | 0 | ''
          """)
  void routinesRunInTheSameStagesAsAScheduledMethod(
      String scenario, String property, int exitCode, String stages) throws Exception {
    String output = launch(Comparison.class, exitCode, "scenario=" + scenario, property);

    for (String task : List.of("scheduled ran: ", "job ran: ", "leader ran: ")) {
      List<String> seen =
          output
              .lines()
              .filter(line -> line.startsWith(task))
              .map(line -> line.substring(task.length()))
              .toList();
      assertThat(String.join(" ", seen)).as("%s in%n%s", task, output).isEqualTo(stages);
    }
    if (exitCode == 0) {
      assertThat(output)
          .doesNotContain("has not started", "has not stopped", "BeanPostProcessor");
    } else {
      assertThat(output).contains("a bean is broken");
    }
  }
}
