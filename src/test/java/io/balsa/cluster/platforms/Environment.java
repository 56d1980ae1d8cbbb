package io.balsa.cluster.platforms;

import java.util.List;

/** Where and how people run Balsa, beside the usual way. Each part is text for a POSIX shell. */
enum Environment {
  IPV6 {
    @Override
    String host() {
      return "[::1]";
    }
  },
  UNDERSCORE_IN_HOST {
    @Override
    String host() {
      return "balsa_member_1";
    }

    @Override
    String setUp() {
      return """
          echo '127.0.0.1 balsa_member_1 localhost' > hosts
          JAVA_OPTS="$JAVA_OPTS -Djdk.net.hosts.file=hosts -Dvertx.disableDnsResolver=true"
          """;
    }
  },
  ARABIC {
    @Override
    String setUp() {
      return "JAVA_OPTS=\"$JAVA_OPTS -Duser.language=ar -Duser.country=EG\"";
    }
  },
  TURKISH {
    @Override
    String setUp() {
      return "JAVA_OPTS=\"$JAVA_OPTS -Duser.language=tr -Duser.country=TR\"";
    }
  },
  NO_LOCALE {
    @Override
    String setUp() {
      return "export LC_ALL=C";
    }
  },
  SPACES_AND_ACCENTS {
    @Override
    String home() {
      return "données d'été/größe 1";
    }
  },
  JMX_AND_DEBUGGER {
    @Override
    String serverOptions(List<Integer> spare) {
      return "-Dcom.sun.management.jmxremote.port="
          + spare.get(0)
          + " -Dcom.sun.management.jmxremote.host=127.0.0.1"
          + " -Dcom.sun.management.jmxremote.authenticate=false"
          + " -Dcom.sun.management.jmxremote.ssl=false"
          + " -agentlib:jdwp=transport=dt_socket,server=y,suspend=n,address=127.0.0.1:"
          + spare.get(1);
    }
  },
  /** As etcd's systemd unit starts a member: no flags, an environment file, and Type=notify. */
  ETCD_UNIT;

  /** Of all URLs. */
  String host() {
    return "127.0.0.1";
  }

  /** The folder of the program and of all files, below the test's. */
  String home() {
    return "home";
  }

  /** Runs in that folder before each command. */
  String setUp() {
    return "";
  }

  /** Further JVM options of one server, which has two spare ports. */
  String serverOptions(List<Integer> spare) {
    return "";
  }
}
