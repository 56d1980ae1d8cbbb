package app;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.jdk.BalsaStore;
import org.junit.jupiter.api.Test;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.test.context.SpringBootTest;

@SpringBootTest(properties = {"balsa.autoconfigure=temporary", "discounts=on"})
class DiscountsTest {
  @Test
  void countsFromZero(@Autowired BalsaStore balsa) {
    assertThat(balsa.counter("orders").increment()).isEqualTo(1);
  }
}
