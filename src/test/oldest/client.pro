-include member.pro

# Only a member runs this code, and it refuses to start on a client's oldest Vert.x.
-dontwarn io.balsa.verticle.**,io.balsa.port.*
-dontwarn io.balsa.port.netty.ClientServer,io.balsa.port.netty.LastRequests
-dontwarn io.balsa.port.netty.OpenStreams,io.balsa.port.netty.OrderlyServer
-dontwarn io.balsa.port.netty.PortServer,io.balsa.port.netty.ReceiveWindows
-dontwarn io.balsa.port.netty.ShortAnswers

# HeapSockets and Http2Channel use these classes only for a member's connections.
-dontwarn io.vertx.core.http.impl.UnpooledHttpClientConnection,io.vertx.core.http.impl.HttpClientConnection
