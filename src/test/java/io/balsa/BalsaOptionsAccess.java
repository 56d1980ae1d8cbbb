package io.balsa;

import io.balsa.config.BadSettingException;
import io.balsa.config.MemberConfig;
import io.balsa.config.Settings;

/** Opens to tests in other packages what {@link BalsaOptions} does not make public. */
public final class BalsaOptionsAccess {
  private BalsaOptionsAccess() {}

  /** What a member that is started with these options is configured with. */
  public static MemberConfig config(BalsaOptions options) {
    try {
      return MemberConfig.of(options.settings());
    } catch (BadSettingException e) {
      throw new AssertionError(e);
    }
  }

  /** The settings that these options stand for. */
  public static Settings settings(BalsaOptions options) {
    return options.settings();
  }
}
