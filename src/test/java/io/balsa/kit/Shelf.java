package io.balsa.kit;

import io.balsa.machine.CommandRefusedException;
import io.balsa.machine.Machine;
import io.balsa.machine.MachineType;
import io.balsa.machine.Returns;
import io.balsa.machine.State;
import io.balsa.machine.View;
import java.util.List;

/**
 * A state machine for testing typed results and refusal codes. Its commands declare results of
 * unrelated classes.
 */
public final class Shelf implements Machine<Shelf.Call, Object> {
  public static final MachineType<Call, Object> TYPE =
      MachineType.of("shelf", Call.class, Object.class);

  public sealed interface Call {}

  public record Store(String name, String text) implements Call, Returns<Receipt> {}

  public record Remove(String name) implements Call, Returns<Void> {}

  public record Length(String name) implements Call, Returns<Long> {}

  /** A call whose result no client can decode. */
  public record Lines(String name) implements Call, Returns<List<String>> {}

  /**
   * A call that is refused both as a command and as a query. A null code gives a refusal without a
   * code.
   */
  public record Refuse(String code) implements Call, Returns<Void> {}

  public record Receipt(String name, int length) {}

  @Override
  public MachineType<Call, Object> type() {
    return TYPE;
  }

  @Override
  public Object apply(Call call, State state) {
    if (call instanceof Store store) {
      state.put(store.name(), store.text());
      return new Receipt(store.name(), store.text().length());
    }
    if (call instanceof Remove remove) {
      state.delete(remove.name());
      return null;
    }
    return query(call, state);
  }

  @Override
  public Object query(Call call, View view) {
    if (call instanceof Refuse refuse) {
      throw refuse.code() == null
          ? new IllegalStateException("as asked")
          : new CommandRefusedException(refuse.code(), "as asked");
    }
    return view.get(((Length) call).name(), String.class).orElse("").length();
  }
}
