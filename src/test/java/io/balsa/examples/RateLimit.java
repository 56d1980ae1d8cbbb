package io.balsa.examples;

import io.balsa.machine.Machine;
import io.balsa.machine.MachineType;
import io.balsa.machine.State;
import java.time.Instant;

/** Lets each user make 10 calls a second, and up to 50 at once, whichever instances serve them. */
public class RateLimit implements Machine<RateLimit.Call, Boolean> {
  public record Call(String user) {}

  public static final MachineType<Call, Boolean> TYPE =
      MachineType.of("rate-limit", Call.class, Boolean.class);

  @Override
  public MachineType<Call, Boolean> type() {
    return TYPE;
  }

  @Override
  public Boolean apply(Call call, State state) {
    Instant now = state.now();
    Instant paidUntil = state.get(call.user(), Instant.class).filter(now::isBefore).orElse(now);
    Instant next = paidUntil.plusMillis(100);
    if (next.isAfter(now.plusSeconds(5))) {
      return false;
    }
    state.put(call.user(), next);
    return true;
  }
}
