package io.balsa.engine;

import io.balsa.data.Text;
import io.balsa.raft.message.EntryId;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Represents an operator's request to abandon a cluster that has lost its majority, and to continue
 * on one surviving member. It is the parsed value of the setting {@code recover}.
 *
 * <p>The request names the last entry of the survivor's log. It therefore becomes invalid for good
 * once that log changes, for example when the next leader is elected. If a backup is newer than the
 * log, the request can name the backup's last entry instead. The survivor then continues from that
 * backup, unless its log has meanwhile caught up.
 *
 * @param clusterId the ID of the cluster to abandon, as its members use it among themselves. It may
 *     differ from the cluster ID that clients see
 * @param survivor the surviving member's ID
 * @param last the term and index of the last entry in the survivor's log or in the backup
 */
public record RecoveryRequest(long clusterId, long survivor, EntryId last) {
  private static final Pattern FORM =
      Pattern.compile("(?i)([0-9a-f]{1,16})-([0-9a-f]{1,16})-([0-9]{1,18})-([0-9]{1,18})");

  /** Parses the output of {@link #toString}. Returns empty for any other text. */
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

  /** Returns the request as a value of the setting {@code recover}. */
  @Override
  public String toString() {
    return Text.format("%x-%x-%d-%d", clusterId, survivor, last.term(), last.index());
  }
}
