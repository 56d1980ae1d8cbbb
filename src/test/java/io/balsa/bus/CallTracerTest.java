package io.balsa.bus;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class CallTracerTest {
  private static final String IDS = "00-0af7651916cd43dd8448eb211c80319c-b7ad6b7169203331-";

  @ParameterizedTest
  @CsvSource({"00,false", "01,true", "02,false", "03,true", "1a,false", "0b,true", "02-01,false"})
  void onlyTheLowestBitOfTheFlagsSaysThatATraceIsSampled(String flags, boolean isSampled) {
    assertThat(CallTracer.isSampled(IDS + flags)).isEqualTo(isSampled);
  }
}
