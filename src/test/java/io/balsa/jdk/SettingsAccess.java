package io.balsa.jdk;

import io.balsa.BalsaOptions;
import io.balsa.client.BalsaClientOptions;

/** Opens to tests in other packages what the settings do not make public. */
public final class SettingsAccess {
  private SettingsAccess() {}

  public static BalsaOptions options(MemberSettings settings) {
    return settings.options();
  }

  public static BalsaClientOptions options(ClientSettings settings) {
    return settings.options();
  }
}
