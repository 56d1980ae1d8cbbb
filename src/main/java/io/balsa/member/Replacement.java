package io.balsa.member;

import io.balsa.config.MemberConfig;
import io.balsa.data.Text;
import io.balsa.storage.file.DamagedException;

/** Tells the operator how to replace a member whose data is damaged. */
final class Replacement {
  private Replacement() {}

  /**
   * Adds to the failure the steps by which the member gets its data back from the others. It must
   * not do so by itself under its old id: it would vote without the log entries that it lost.
   */
  static DamagedException explain(DamagedException damage, MemberConfig config) {
    return new DamagedException(
        damage.getMessage() + "; " + steps(config), damage.file(), damage.offset());
  }

  private static String steps(MemberConfig config) {
    String name = config.name();
    boolean joinsByItself = config.hazelcast().isPresent();
    // The directory may have other files, and the corrupt data may yet be the best copy.
    String ownFiles = joinsByItself ? "\"member\", \"entry\" and \"addresses\"" : "\"member\"";
    String add =
        Text.format(
            "curl http://OTHER/v1/members -d '{\"name\":\"%s\",\"peerUrls\":[\"%s\"],\"learner\":true}'",
            name, String.join("\",\"", config.advertisePeerUrls()));
    return Text.format("%s does not start with damaged data; to get its data from the others", name)
        + " (OTHER is the client address of one):"
        + Text.format(" 1. remove it: curl -X DELETE http://OTHER/v1/members/%s", name)
        + Text.format(" 2. move %s out of %s", ownFiles, config.dataDir())
        + (joinsByItself
            ? " 3. start it again: it joins as a new member"
            : Text.format(" 3. add it: %s 4. start it with initial-cluster-state=existing", add)
                + Text.format(
                    " 5. when it has caught up: curl -X POST http://OTHER/v1/members/%s/promote",
                    name))
        + "; without other members, start with an empty directory, membership=managed and restore-from=BACKUP";
  }
}
