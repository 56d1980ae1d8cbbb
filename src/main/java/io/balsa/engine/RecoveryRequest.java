package io.balsa.engine;

import io.balsa.data.Text;
import io.balsa.raft.message.EntryId;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * A person's decision to give up a cluster that has lost its majority, and to go on with the data
 * of one survivor. It names the end of that survivor's log. So it is void for good once that log
 * has changed, as it does with the next leader.
 *
 * @param clusterId by which the members know each other
 */
public record RecoveryRequest(long clusterId, long survivor, EntryId last) {
  private static final Pattern FORM =
      Pattern.compile("(?i)([0-9a-f]{1,16})-([0-9a-f]{1,16})-([0-9]{1,18})-([0-9]{1,18})");

  /** Reads what {@link #toString} wrote; empty for any other text. */
  public static Optional<RecoveryRequest> parse(String text) {
    Matcher parts = FORM.matcher(text);
    if (!parts.matches()) {
      return Optional.empty();
    }
    return Optional.of(
        new RecoveryRequest(
            Long.parseUnsignedLong(parts.group(1), 16),
            Long.parseUnsignedLong(parts.group(2), 16),
            new EntryId(Long.parseLong(parts.group(3)), Long.parseLong(parts.group(4)))));
  }

  /** The value of the setting {@code recover}. */
  @Override
  public String toString() {
    return Text.format("%x-%x-%d-%d", clusterId, survivor, last.term(), last.index());
  }
}
