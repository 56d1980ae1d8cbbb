package app;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.balsa.junit5.BalsaEndpoint;
import io.balsa.junit5.BalsaExtension;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

@ExtendWith(BalsaExtension.class)
class GreetingTest {
  @Test
  void readsWhatItWrote(BalsaEndpoint balsa) {
    balsa.client().put("greeting", "hello").await();

    assertEquals("hello", balsa.client().get("greeting").await().text());
  }
}
