package io.balsa.cli.server;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.channel.epoll.Epoll;
import io.netty.channel.unix.DomainSocketAddress;
import io.netty.channel.unix.Socket;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayDeque;
import java.util.Map;
import java.util.Queue;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.slf4j.Logger;
import org.slf4j.event.EventRecordingLogger;
import org.slf4j.event.SubstituteLoggingEvent;
import org.slf4j.helpers.SubstituteLogger;

@EnabledOnOs(value = OS.LINUX, disabledReason = "systemd needs Linux")
class SystemdTest {
  private final String name = "balsa-test-" + ProcessHandle.current().pid();
  private final Queue<SubstituteLoggingEvent> events = new ArrayDeque<>();
  private final Logger log =
      new EventRecordingLogger(new SubstituteLogger("test", events, false), events);

  @Test
  void sendsReadyToASocketWithAnAbstractName() throws IOException {
    Epoll.ensureAvailability();
    Socket socket = Socket.newSocketDomainDgram();
    try {
      socket.bind(new DomainSocketAddress('\0' + name));

      Systemd.notifyReady(Map.of("NOTIFY_SOCKET", "@" + name), log);

      ByteBuffer datagram = ByteBuffer.allocateDirect(64);
      datagram.limit(socket.recv(datagram, 0, 64));
      assertThat(StandardCharsets.US_ASCII.decode(datagram).toString()).isEqualTo("READY=1");
      assertThat(events).isEmpty();
    } finally {
      socket.close();
    }
  }

  @Test
  void logsTheCureIfItCannotAndNothingIfNobodyAsked() {
    Systemd.notifyReady(Map.of(), log);
    assertThat(events).isEmpty();

    Systemd.notifyReady(Map.of("NOTIFY_SOCKET", "@" + name), log);
    assertThat(events.remove().getMessage()).contains("set Type=exec");
  }
}
