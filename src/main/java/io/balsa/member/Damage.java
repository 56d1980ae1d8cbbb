package io.balsa.member;

import io.balsa.storage.Identity;
import java.util.Optional;

/**
 * Why a managed member must not go on with its data, and rejoins as a new one.
 *
 * @param former the identity under which it ran; empty if only the data directory may know it
 */
record Damage(String reason, Optional<Identity> former) implements Rebirth {
  @Override
  public String explain(String waitingFor) {
    return "the member is rejoining, because its data cannot be used: "
        + reason
        + Rebirth.suffix(waitingFor);
  }
}
